import { dayMs, formatBytes, hourMs, minuteMs, sharedWithMeName, teamFoldersName } from "@holdfast/base";
import { locale, t } from "./i18n.ts";

const numberFormat = new Intl.NumberFormat(locale);

/** The decimal point or comma of the user's language. */
export const decimalSeparator = numberFormat.formatToParts(0.5).find(({ type }) => type === "decimal")?.value ?? ".";

/** Formats a file size: "1.5 MB" in English, "1,5 MB" in German. */
export function formatSize(sizeBytes: number | bigint): string {
  return formatBytes(Number(sizeBytes)).replace(".", decimalSeparator);
}

/** Joins names for use in a sentence: "Ada, Ben and Cleo". */
export function formatList(names: readonly string[]): string {
  return new Intl.ListFormat(locale).format(names);
}

/** Formats a number with the separators of the user's language: "12,480". */
export function formatCount(count: number): string {
  return numberFormat.format(count);
}

/**
 * Formats a count with an English noun: "1 file", "3 files". Use it only on the Admin pages, which are not translated.
 */
export function formatItems(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** Formats a transfer rate: "12 MB/s". */
export function formatRate(bytesPerSecond: number): string {
  return `${formatSize(Math.round(bytesPerSecond))}/s`;
}

const englishUnits = {
  seconds: (seconds: number) => `${seconds} s`,
  minutes: (minutes: number) => `${minutes} min`,
  hours: (hours: number) => `${hours} h`,
  hoursAndMinutes: (hours: number, minutes: number) => `${hours} h ${minutes} min`,
  days: (days: number) => formatItems(days, "day"),
};

/** The units of a duration in the user's language. */
export const translatedUnits: typeof englishUnits = {
  seconds: (seconds) => t("{seconds} s", { seconds }),
  minutes: (minutes) => t("{minutes} min", { minutes }),
  hours: (hours) => t("{hours} h", { hours }),
  hoursAndMinutes: (hours, minutes) => t("{hours} h {minutes} min", { hours, minutes }),
  days: (days) => t("{days, plural, one {# day} other {# days}}", { days }),
};

/**
 * Formats a duration coarsely, so that a changing estimate does not flicker: "4 s", "2 min", "1 h 20 min". The default
 * units are English, for the Admin pages. Pass `translatedUnits` everywhere else.
 */
export function formatDuration(durationMs: number, units = englishUnits): string {
  const seconds = Math.max(1, Math.round(durationMs / 1000));
  if (seconds < 60) return units.seconds(seconds);
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return units.minutes(minutes);
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) return units.days(Math.round(hours / 24));
  return minutes % 60 === 0 ? units.hours(hours) : units.hoursAndMinutes(hours, minutes % 60);
}

/** Shown instead of a time that is not set. The protocol sends 0 for such a time. */
const noTime = "–";

/**
 * Returns a function that formats dates. The `Intl` formatter is created on first use, because creating it takes
 * milliseconds and the first formatter also loads the browser's calendar data.
 */
function dateFormatOf(options: Intl.DateTimeFormatOptions): (atMs: number) => string {
  let format: Intl.DateTimeFormat | undefined;
  return (atMs) => (format ??= new Intl.DateTimeFormat(locale, options)).format(atMs);
}

/** Formats the time of day: "09:12". */
export const formatTimeOfDay = dateFormatOf({ timeStyle: "short" });
/** Formats the time of day with seconds: "09:12:07". */
export const formatClock = dateFormatOf({ timeStyle: "medium" });
/** Formats a day without its year: "12 Mar". */
export const formatDay = dateFormatOf({ day: "numeric", month: "short" });
/** Formats a date and time to the second: "14 Aug 2026, 05:52:07". */
export const formatExactDate = dateFormatOf({ dateStyle: "medium", timeStyle: "medium" });

/** Formats a day with its year: "12 Mar 2024". */
export const formatDayAndYear = dateFormatOf({ day: "numeric", month: "short", year: "numeric" });
const fullFormat = dateFormatOf({ dateStyle: "full", timeStyle: "medium" });

/** Formats a time for a list: "just now", "4 min ago", "09:12", "yesterday" or "12 Mar". */
export function formatWhen(atMs: number, nowMs: number): string {
  if (atMs === 0) return noTime;
  const ageMs = nowMs - atMs;
  if (Math.abs(ageMs) < minuteMs) return t("just now");
  if (ageMs > 0 && ageMs < hourMs) return t("{minutes} min ago", { minutes: Math.floor(ageMs / minuteMs) });
  const dayDistance = dayNumber(nowMs) - dayNumber(atMs);
  if (dayDistance === 0) return formatTimeOfDay(atMs);
  if (dayDistance === 1) return t("yesterday");
  const isSameYear = new Date(atMs).getFullYear() === new Date(nowMs).getFullYear();
  return (isSameYear ? formatDay : formatDayAndYear)(atMs);
}

/** Formats the full date and time, for tooltips and the details panel. */
export function formatMoment(atMs: number): string {
  return atMs === 0 ? noTime : fullFormat(atMs);
}

const dateFormat = dateFormatOf({ dateStyle: "long", timeStyle: "short" });

/** Formats a time for use in a sentence: "14 August 2026 at 05:52". */
export function formatDate(atMs: number): string {
  return atMs === 0 ? noTime : dateFormat(atMs);
}

const minuteFormat = dateFormatOf({ dateStyle: "medium", timeStyle: "short" });

/**
 * Formats an expiry time as the last minute in which the item is still valid. For example, an expiry at midnight is
 * shown as "31 Jan 2027, 23:59" rather than as the next day.
 */
export function formatLastMinute(endsAtMs: number): string {
  return minuteFormat(endsAtMs - 1);
}

/** Counts calendar days since 1970 in the local time zone. */
function dayNumber(atMs: number): number {
  const date = new Date(atMs);
  return Math.floor(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate()) / dayMs);
}

/** Formats the path "/Trips/2026" as "Trips › 2026". */
export function formatFolderPath(folderPath: string): string {
  if (folderPath === "/") return t("My files");
  const [top, ...below] = folderPath.slice(1).split("/");
  const name = top === sharedWithMeName ? t("Shared with me") : top === teamFoldersName ? t("Team folders") : top;
  return [name, ...below].join(" › ");
}
