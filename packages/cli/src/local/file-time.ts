/**
 * Converts milliseconds to seconds for `utimes`. Half a microsecond is added because a fraction such as .123 has no
 * exact binary form and the system rounds it down. Otherwise, a file would become a millisecond older with every copy.
 */
export function fileTime(unixMs: number): number {
  return (unixMs + 0.0005) / 1000;
}
