/** Parses the points in time that options such as `--at` and `--to` take. */
import { parsePointInTime } from "@holdfast/base";
import { UsageError } from "./exit-code.ts";
import type { Value } from "./values.ts";

/** Parses a point in time to milliseconds since 1970. See `parseTime`. */
export const pastTime: Value<number> = { name: "TIME", parse: (text) => parseTime(text, Date.now()) };

/** Explains the accepted forms in the help of a command. */
export const timeHelp =
  'TIME can be "2026-12-30 14:00", "14:00" (the most recent), "yesterday 14:00", "2h", "2 hours ago", an ISO 8601 time or a Unix time. A time without a zone is local time, and a date without a time is the start of that day.';

/** Parses any of the forms that `timeHelp` lists. Throws `UsageError` if the text is not a valid time. */
export function parseTime(text: string, nowMs: number, earliestMs = 0): number {
  const atMs = parsePointInTime(text, nowMs, earliestMs);
  if (atMs !== undefined) return atMs;
  throw new UsageError(
    `"${text}" is not a valid time. Use a value such as "2026-12-30 14:00", "yesterday 14:00" or "2 hours ago".`,
  );
}
