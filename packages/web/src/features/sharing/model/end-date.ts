/** A link's end as the day that people choose ("2027-01-17"), in the time zone of this browser. */

/** The moment at which that day is over; undefined if the text is no day. */
export function endOfDayMs(day: string): number | undefined {
  const [year = 0, month = 0, date = 0] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(day)?.slice(1).map(Number) ?? [];
  // Not 24 hours after its start: some days have 23 or 25.
  const endMs = new Date(year, month - 1, date + 1).getTime();
  return lastDayOf(endMs) === day ? endMs : undefined;
}

/** The last day on which a link with this end works. */
export function lastDayOf(endsAtMs: number): string {
  return dayAfter(endsAtMs - 1, 0);
}

/** The day that is `dayCount` days after the one of a moment. */
export function dayAfter(atMs: number, dayCount: number): string {
  const at = new Date(atMs);
  return new Date(Date.UTC(at.getFullYear(), at.getMonth(), at.getDate() + dayCount)).toISOString().slice(0, 10);
}
