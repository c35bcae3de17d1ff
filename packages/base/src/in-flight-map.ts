const renewAfterDeletionsMin = 32;

/**
 * A long-lived map of short-lived entries, such as calls in progress.
 *
 * As entries come and go, V8 keeps replacing the table of a `Map` or `Set`. The discarded tables of an old map are old too,
 * and hold their entries until the next full collection, so every request that they lead to is copied twice. This map is
 * made anew before it gets old.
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
    if (++this.#deletionCount < renewAfterDeletionsMin + 4 * this.#entries.size) return;
    this.#deletionCount = 0;
    this.#entries = new Map(this.#entries);
  }

  clear(): void {
    this.#entries = new Map();
  }

  /** A copy, oldest first. */
  values(): V[] {
    return [...this.#entries.values()];
  }
}

/** The same for a set. */
export class InFlightSet<V> extends InFlightMap<V, V> {
  add(value: V): void {
    this.set(value, value);
  }
}
