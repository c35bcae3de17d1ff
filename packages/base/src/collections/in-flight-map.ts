const renewAfterDeletionsMin = 32;

/**
 * A long-lived map of short-lived entries, such as calls in progress.
 *
 * As entries are added and deleted, V8 repeatedly replaces the hash table of a `Map`. Once the map has moved to the old
 * generation of the heap, the discarded tables keep their entries alive until the next full garbage collection. The
 * collector then has to copy entries that were deleted long ago. This class avoids that cost by regularly replacing its
 * `Map` with a new one.
 */
export class InFlightMap<K, V> {
  #entries = new Map<K, V>();
  #deletionCount = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: K): V | undefined {
    return this.#entries.get(key);
  }

  has(key: K): boolean {
    return this.#entries.has(key);
  }

  set(key: K, value: V): void {
    this.#entries.set(key, value);
  }

  delete(key: K): void {
    this.#entries.delete(key);
    this.#deletionCount++;
    // Larger maps are copied less often, so that the cost of a deletion stays constant on average.
    if (this.#deletionCount < renewAfterDeletionsMin + 4 * this.#entries.size) return;
    this.#deletionCount = 0;
    this.#entries = new Map(this.#entries);
  }

  clear(): void {
    this.#entries = new Map();
  }

  /** Returns a copy of the values, oldest first. */
  values(): V[] {
    return [...this.#entries.values()];
  }
}

/** A long-lived set of short-lived values. See `InFlightMap`. */
export class InFlightSet<V> extends InFlightMap<V, V> {
  add(value: V): void {
    this.set(value, value);
  }
}
