/**
 * Deletes the oldest key if a map or set has more than `sizeMax` keys. Call this function after each insertion.
 * It is meant for records that cannot be computed again, such as revocations. For a cache, use `createCache`.
 */
export function evictOldest(records: Map<string, unknown> | Set<string>, sizeMax: number): void {
  if (records.size <= sizeMax) return;
  const [oldest] = records.keys();
  if (oldest !== undefined) records.delete(oldest);
}
