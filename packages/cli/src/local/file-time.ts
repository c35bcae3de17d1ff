/**
 * Converts milliseconds to seconds for `utimes`. A fraction such as .123 cannot be represented exactly, and the system
 * rounds it down, so each download could make a file's time a millisecond earlier. Adding half a microsecond prevents
 * that.
 */
export function fileTime(unixMs: number): number {
  return (unixMs + 0.0005) / 1000;
}
