import { formatBytes } from "@holdfast/base";

/** Groups the digits of a whole number with thin spaces: "12 480". */
export function formatCount(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, "\u202f");
}

/** "1 file", "3 files". */
export function formatItems(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** "12 MB/s". */
export function formatRate(bytesPerSecond: number): string {
  return `${formatBytes(Math.round(bytesPerSecond))}/s`;
}

/** Rounded so that it does not flicker: "4 s", "2 min", "1 h 20 min". */
export function formatDuration(durationMs: number): string {
  const seconds = Math.max(1, Math.round(durationMs / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) return `${Math.round(hours / 24)} days`;
  return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
}

/** A format is made when first used: that takes milliseconds, and the first one loads the browser's calendar data. */
export function dateFormatOf(options: Intl.DateTimeFormatOptions): (atMs: number) => string {
  let format: Intl.DateTimeFormat | undefined;
  return (atMs) => (format ??= new Intl.DateTimeFormat("en-GB", options)).format(atMs);
}

const clockFormat = dateFormatOf({ hour: "2-digit", minute: "2-digit" });
const dayFormat = dateFormatOf({ day: "numeric", month: "short" });
const yearFormat = dateFormatOf({ day: "numeric", month: "short", year: "numeric" });
const fullFormat = dateFormatOf({ dateStyle: "full", timeStyle: "medium" });

/** For lists: "just now", "4 min ago", "09:12", "yesterday", "12 Mar", "12 Mar 2024". */
export function formatWhen(atMs: number, nowMs: number): string {
  if (atMs <= 0) return "–";
  const ageMs = nowMs - atMs;
  if (ageMs < 60_000 && ageMs > -60_000) return "just now";
  if (ageMs > 0 && ageMs < 3_600_000) return `${Math.floor(ageMs / 60_000)} min ago`;
  const dayDistance = dayNumber(nowMs) - dayNumber(atMs);
  if (dayDistance === 0) return clockFormat(atMs);
  if (dayDistance === 1) return "yesterday";
  const isSameYear = new Date(atMs).getFullYear() === new Date(nowMs).getFullYear();
  return (isSameYear ? dayFormat : yearFormat)(atMs);
}

/** "09:12". */
export function formatTimeOfDay(atMs: number): string {
  return clockFormat(atMs);
}

/** "12 Mar". */
export function formatDay(atMs: number): string {
  return dayFormat(atMs);
}

/** The full date and time, for tooltips and the details panel. */
export function formatMoment(atMs: number): string {
  return atMs <= 0 ? "–" : fullFormat(atMs);
}

const dateFormat = dateFormatOf({ dateStyle: "long", timeStyle: "short" });

/** For sentences: "14 August 2026 at 05:52". */
export function formatDate(atMs: number): string {
  return atMs <= 0 ? "–" : dateFormat(atMs);
}

const minuteFormat = dateFormatOf({ dateStyle: "medium", timeStyle: "short" });

/** The last minute before an end, so that the end of a day is named by that day: "31 Jan 2027, 23:59". */
export function formatLastMinute(endsAtMs: number): string {
  return minuteFormat(endsAtMs - 1);
}

const exactFormat = dateFormatOf({ dateStyle: "medium", timeStyle: "medium" });

/** For things that can be seconds apart: "14 Aug 2026, 05:52:07". */
export function formatExactDate(atMs: number): string {
  return exactFormat(atMs);
}

const secondsFormat = dateFormatOf({ timeStyle: "medium" });

/** Time of day with seconds. */
export function formatClock(atMs: number): string {
  return secondsFormat(atMs);
}

/**
 * Length of a name without its extension, which is selected for renaming. Names like ".gitignore" have no extension.
 */
export function stemLength(name: string): number {
  const dot = name.lastIndexOf(".");
  return dot <= 0 ? name.length : dot;
}

function dayNumber(atMs: number): number {
  const date = new Date(atMs);
  return Math.floor(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate()) / 86_400_000);
}

/** "/Trips/2026" as "Trips › 2026". */
export function formatFolderPath(folderPath: string): string {
  return folderPath === "/" ? "My files" : folderPath.slice(1).replaceAll("/", " › ");
}
