/**
 * Converts between a link's expiry time and the day that the user chooses ("2027-01-17"), in the browser's time zone.
 */

/** Returns the moment at which a day ends, or undefined if the text is not a valid day. */
export function endOfDayMs(day: string): number | undefined {
  const [year = 0, month = 0, date = 0] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(day)?.slice(1).map(Number) ?? [];
  // This uses the start of the next day, because daylight saving time makes some days 23 or 25 hours long.
  const endMs = new Date(year, month - 1, date + 1).getTime();
  return lastDayOf(endMs) === day ? endMs : undefined;
}

/** Returns the last day on which a link with this expiry time works. */
export function lastDayOf(endsAtMs: number): string {
  return dayAfter(endsAtMs - 1, 0);
}

/** Returns the day that comes `dayCount` days after the day of `atMs`. */
export function dayAfter(atMs: number, dayCount: number): string {
  const at = new Date(atMs);
  return new Date(Date.UTC(at.getFullYear(), at.getMonth(), at.getDate() + dayCount)).toISOString().slice(0, 10);
}
