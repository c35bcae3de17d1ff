/** Deletes the oldest key if a map or set has more than `sizeMax` keys. Call this function after each insertion. */
export function evictOldest(cache: Map<string, unknown> | Set<string>, sizeMax: number): void {
  if (cache.size <= sizeMax) return;
  const [oldest] = cache.keys();
  if (oldest !== undefined) cache.delete(oldest);
}
