/**
 * Port for an ordered map of bytes with atomic batches: LevelDB in production, and memory in the simulator. Keys are
 * sorted as unsigned bytes. `get` is synchronous, because the domain logic that calls it is synchronous.
 */
export interface KeyValueStore {
  /** Includes every batch whose `write` was called, even if its promise has not settled. */
  get(key: Uint8Array): Uint8Array | undefined;
  /**
   * Applies a batch atomically, in call order. `get` sees it immediately. With `isDurable`, this batch and all earlier
   * batches survive a power cut once the promise settles.
   */
  write(batch: readonly KeyValueChange[], options?: { readonly isDurable?: boolean }): Promise<void>;
  /**
   * Entries with start <= key < end, in order or reversed. The view is consistent and includes every earlier `write`.
   */
  range(range: KeyValueRange): AsyncIterable<readonly [key: Uint8Array, value: Uint8Array]>;
  /** A snapshot of the store that includes every earlier `write`. Close it, because it uses space. */
  snapshot(): Promise<KeyValueSnapshot>;
  /** Further calls fail. */
  close(): Promise<void>;
}

/** A read-only view of a store at one moment. */
export interface KeyValueSnapshot {
  get(key: Uint8Array): Uint8Array | undefined;
  range(range: KeyValueRange): AsyncIterable<readonly [key: Uint8Array, value: Uint8Array]>;
  /** Approximate size of all keys and values, for progress bars. */
  sizeBytesEstimate(): Promise<number>;
  /** Idempotent. */
  close(): Promise<void>;
}

/** An undefined value removes the key. */
export interface KeyValueChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export interface KeyValueRange {
  /** Inclusive; undefined = from the first key. */
  readonly start?: Uint8Array | undefined;
  /** Exclusive; undefined = to the last key. */
  readonly end?: Uint8Array | undefined;
  /** Starts with the last key. */
  readonly isReversed?: boolean;
  /** Maximum number of entries. */
  readonly limit?: number;
}
