import { dayMs, formatBytes, hourMs, minuteMs } from "@holdfast/base";
import { locale } from "./i18n.ts";

/** Formats a file size: "1.5 MB". */
export function formatSize(sizeBytes: number | bigint): string {
  return formatBytes(Number(sizeBytes));
}

/** Joins names for use in a sentence: "Ada, Ben and Cleo". */
export function formatList(names: readonly string[]): string {
  return new Intl.ListFormat(locale).format(names);
}

/** Groups the digits of a whole number with thin spaces: "12 480". */
export function formatCount(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, "\u202f");
}

/** Converts the first letter to upper case. */
export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Formats a count with its noun: "1 file", "3 files". */
export function formatItems(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** Formats a transfer rate: "12 MB/s". */
export function formatRate(bytesPerSecond: number): string {
  return `${formatBytes(Math.round(bytesPerSecond))}/s`;
}

/** Formats a duration coarsely, so that a changing estimate does not flicker: "4 s", "2 min", "1 h 20 min". */
export function formatDuration(durationMs: number): string {
  const seconds = Math.max(1, Math.round(durationMs / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) return `${Math.round(hours / 24)} days`;
  return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
}

/**
 * Returns a date formatter that is created on first use. Creating one takes milliseconds, and the first one loads the
 * browser's calendar data.
 */
function dateFormatOf(options: Intl.DateTimeFormatOptions): (atMs: number) => string {
  let format: Intl.DateTimeFormat | undefined;
  return (atMs) => (format ??= new Intl.DateTimeFormat("en-GB", options)).format(atMs);
}

/** Formats the time of day: "09:12". */
export const formatTimeOfDay = dateFormatOf({ hour: "2-digit", minute: "2-digit" });
/** Formats the time of day with seconds: "09:12:07". */
export const formatClock = dateFormatOf({ timeStyle: "medium" });
/** Formats a day without its year: "12 Mar". */
export const formatDay = dateFormatOf({ day: "numeric", month: "short" });
/** Formats a moment to the second: "14 Aug 2026, 05:52:07". */
export const formatExactDate = dateFormatOf({ dateStyle: "medium", timeStyle: "medium" });

/** Formats a day with its year: "12 Mar 2024". */
export const formatDayAndYear = dateFormatOf({ day: "numeric", month: "short", year: "numeric" });
const fullFormat = dateFormatOf({ dateStyle: "full", timeStyle: "medium" });

/** Formats a time for a list: "just now", "4 min ago", "09:12", "yesterday", "12 Mar". An unset time (0) is a dash. */
export function formatWhen(atMs: number, nowMs: number): string {
  if (atMs <= 0) return "–";
  const ageMs = nowMs - atMs;
  if (Math.abs(ageMs) < minuteMs) return "just now";
  if (ageMs > 0 && ageMs < hourMs) return `${Math.floor(ageMs / minuteMs)} min ago`;
  const dayDistance = dayNumber(nowMs) - dayNumber(atMs);
  if (dayDistance === 0) return formatTimeOfDay(atMs);
  if (dayDistance === 1) return "yesterday";
  const isSameYear = new Date(atMs).getFullYear() === new Date(nowMs).getFullYear();
  return (isSameYear ? formatDay : formatDayAndYear)(atMs);
}

/** The full date and time, for tooltips and the details panel. */
export function formatMoment(atMs: number): string {
  return atMs <= 0 ? "–" : fullFormat(atMs);
}

const dateFormat = dateFormatOf({ dateStyle: "long", timeStyle: "short" });

/** Formats a time for use in a sentence: "14 August 2026 at 05:52". */
export function formatDate(atMs: number): string {
  return atMs <= 0 ? "–" : dateFormat(atMs);
}

const minuteFormat = dateFormatOf({ dateStyle: "medium", timeStyle: "short" });

/** Formats the last minute before an expiry, so that midnight is shown as the day that ends: "31 Jan 2027, 23:59". */
export function formatLastMinute(endsAtMs: number): string {
  return minuteFormat(endsAtMs - 1);
}

/**
 * Length of a name without its extension, which is selected for renaming. Names like ".gitignore" have no extension.
 */
export function stemLength(name: string): number {
  const dot = name.lastIndexOf(".");
  return dot <= 0 ? name.length : dot;
}

/** Counts calendar days since 1970 in the local time zone. */
function dayNumber(atMs: number): number {
  const date = new Date(atMs);
  return Math.floor(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate()) / dayMs);
}

/** Formats the path "/Trips/2026" as "Trips › 2026". */
export function formatFolderPath(folderPath: string): string {
  return folderPath === "/" ? "My files" : folderPath.slice(1).replaceAll("/", " › ");
}
