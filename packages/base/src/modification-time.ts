/** The last millisecond of the year 9999. */
const modifiedAtMsMax = 253_402_300_799_999;

/**
 * Returns an error message if a modification or creation time (in ms since 1970) is invalid, and undefined otherwise.
 */
export function checkModifiedAt(atMs: number, kind: "modification" | "creation" = "modification"): string | undefined {
  if (Number.isSafeInteger(atMs) && atMs >= 0 && atMs <= modifiedAtMsMax) return undefined;
  return `A ${kind} time must be a whole number of milliseconds since 1970, at most ${modifiedAtMsMax} (the end of the year 9999)`;
}

/**
 * Converts a file's time on disk to a valid modification time. Times before 1970 become 1, because 0 means "unknown".
 * Times after the year 9999 become the maximum. File systems report times as floating-point numbers that can be
 * slightly too low, so 0.001 ms is added before rounding down.
 */
export function keptModifiedAtMs(atMs: number): number {
  return Math.min(Math.max(Math.floor(atMs + 0.001), 1), modifiedAtMsMax);
}
