/** Bounds a map or set. Call it after each insertion: it deletes the oldest key if there are more than `sizeMax`. */
export function evictOldest(cache: Map<string, unknown> | Set<string>, sizeMax: number): void {
  if (cache.size <= sizeMax) return;
  const [oldest] = cache.keys();
  if (oldest !== undefined) cache.delete(oldest);
}
