import { decodeFileTime } from "@holdfast/base";

/**
 * Converts milliseconds to seconds for `utimes`. A fraction such as .123 cannot be represented exactly, and the system
 * rounds it down, so each download could make a file's time a millisecond earlier. Adding half a microsecond prevents
 * that.
 */
export function fileTime(encodedMs: number): string {
  // Node.js replaces a negative number with the current time, but accepts it as a string.
  return String((decodeFileTime(encodedMs) + 0.0005) / 1000);
}
