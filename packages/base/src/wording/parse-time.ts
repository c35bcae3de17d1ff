import { dayMs, hourMs, minuteMs, secondMs } from "../time/durations.ts";

/**
 * Parses a time such as "2026-12-30 14:00", "yesterday 14:00" or "2 hours ago" to milliseconds since 1970. A time
 * without a zone is local time. Returns undefined if the text is not a valid time, or is before `earliestMs`.
 */
export function parsePointInTime(text: string, nowMs: number, earliestMs = 0): number | undefined {
  const words = text.trim().toLowerCase().replace(/\s+/g, " ");
  const atMs = words === "now" ? nowMs : (unixTime(words) ?? timeAgo(words, nowMs) ?? calendarTime(words, nowMs));
  return atMs !== undefined && atMs >= earliestMs ? atMs : undefined;
}

/** Accepts seconds, or milliseconds if there are 13 digits. Short numbers need an "@", because "2026" is ambiguous. */
function unixTime(text: string): number | undefined {
  if (/^\d{13}$/.test(text)) return Number(text);
  const [, marked, plain, fraction] = /^(?:@(\d{1,11})|(\d{9,11}))(?:\.(\d+))?$/.exec(text) ?? [];
  const seconds = marked ?? plain;
  return seconds === undefined ? undefined : Number(seconds) * secondMs + fractionMs(fraction);
}

const units: readonly (readonly [RegExp, number])[] = [
  [/^(s|secs?|seconds?)$/, secondMs],
  [/^(m|mins?|minutes?)$/, minuteMs],
  [/^(h|hrs?|hours?)$/, hourMs],
  [/^(d|days?)$/, dayMs],
  [/^(w|weeks?)$/, 7 * dayMs],
];

/** Accepts "2h", "1h30m" and "2 hours ago". */
function timeAgo(text: string, nowMs: number): number | undefined {
  const amounts = text.replace(/ ago$/, "").replace(/^an? /, "1 ");
  const parts = [...amounts.matchAll(/(\d+(?:\.\d+)?) ?([a-z]+) ?/gy)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join("") !== amounts) return undefined;
  let ageMs = 0;
  for (const [, amount, unit = ""] of parts) {
    const unitMs = units.find(([pattern]) => pattern.test(unit))?.[1];
    if (unitMs === undefined) return undefined;
    ageMs += Number(amount) * unitMs;
  }
  return nowMs - Math.round(ageMs);
}

const dayPattern = /^(?:(\d{4})-(\d\d)-(\d\d)|today|yesterday)(?:$|[t ](?=\d))/;
const clockPattern = /^(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?: ?(z|utc|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?))?$/;

/** Accepts a day, a time of day, or both. */
function calendarTime(given: string, nowMs: number): number | undefined {
  const text = given.replace(/^(\d{4})(\d\d)(\d\d)t(\d\d)(\d\d)(\d\d)/, "$1-$2-$3t$4:$5:$6");
  const [dayText = "", year, month, day] = dayPattern.exec(text) ?? [];
  const clock = parseTimeOfDay(dayText === text && text !== "" ? "0:00" : text.slice(dayText.length));
  if (clock === undefined) return undefined;
  const { offsetMs, timeOn } = clock;
  if (year !== undefined) {
    const date = new Date(`${year}-${month}-${day}`);
    // `Date` accepts 30 February and returns a day in March.
    return date.getUTCDate() === Number(day) ? timeOn(date) : undefined;
  }
  const wallMs = nowMs + (offsetMs ?? -new Date(nowMs).getTimezoneOffset() * minuteMs);
  const [today, yesterday] = [timeOn(new Date(wallMs)), timeOn(new Date(wallMs - dayMs))];
  if (dayText !== "") return dayText.startsWith("yesterday") ? yesterday : today;
  const firstMs = today > nowMs ? yesterday : today;
  const secondTimeMs = offsetMs === undefined ? otherOccurrenceMs(firstMs) : undefined;
  return secondTimeMs !== undefined && secondTimeMs <= nowMs ? secondTimeMs : firstMs;
}

/** Returns the offset of a time's zone, if it names one, and a function that places the time on a date's UTC day. */
function parseTimeOfDay(text: string) {
  const clock = clockPattern.exec(text);
  if (clock === null) return undefined;
  const [hours = 0, minutes = 0, seconds = 0] = clock.slice(1, 4).map((digits?: string) => Number(digits ?? 0));
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined;
  const offsetMs = clock[5] === undefined ? undefined : zoneOffsetMs(clock[5]);
  const timeOn = (date: Date) => {
    const fields = [date.getUTCFullYear(), date.getUTCMonth(), date.getUTCDate(), hours, minutes, seconds] as const;
    return (
      (offsetMs === undefined ? new Date(...fields).getTime() : Date.UTC(...fields) - offsetMs) + fractionMs(clock[4])
    );
  };
  return { offsetMs, timeOn };
}

/** If the local time at `atMs` occurs twice because the clocks go back, returns its other occurrence. */
export function otherOccurrenceMs(atMs: number): number | undefined {
  const offsetMsAt = (ms: number) => new Date(ms).getTimezoneOffset() * minuteMs;
  const wallMs = atMs - offsetMsAt(atMs);
  return [atMs - dayMs, atMs + dayMs]
    .map((nearbyMs) => wallMs + offsetMsAt(nearbyMs))
    .find((otherMs) => otherMs !== atMs && otherMs - offsetMsAt(otherMs) === wallMs);
}

function zoneOffsetMs(zone: string): number {
  const [, sign, hours = "0", minutes = "0"] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * hourMs + Number(minutes) * minuteMs);
}

function fractionMs(digits = ""): number {
  return Number(digits.slice(0, 3).padEnd(3, "0"));
}
