import { progressTable } from "@holdfast/domain/kernel";
import { decodingOnce, readerOf, tableKey, type ByteView, type Meter, type TableReader } from "@holdfast/domain/store";

/**
 * The maximum size of the rows that are kept, measured in their stored form. Decoded rows use about five times as much
 * memory.
 */
const keptBytesMax = 1024 * 1024;
const rowOverheadBytes = 32;

/** Returns a reader that keeps the rows that it has recently decoded. The view must not change while it is in use. */
export function cachingReader(view: ByteView, meter: Meter): TableReader {
  let keptBytes = 0;
  const read = (key: Uint8Array): Uint8Array | undefined => {
    const value = view.get(key);
    keptBytes += rowOverheadBytes + key.length + (value?.length ?? 0);
    return value;
  };
  const stored = readerOf({ get: read }, meter);
  let rows = decodingOnce(stored);
  return {
    meter,
    get(table, key) {
      if (keptBytes > keptBytesMax) [rows, keptBytes] = [decodingOnce(stored), 0];
      return rows.get(table, key);
    },
  };
}

/**
 * Keeps the rows that queries have decoded until the next log entry is applied. Most queries read the same folders,
 * nodes and counters.
 */
export class QueryRows {
  readonly #store: ByteView;
  readonly #meter: Meter;
  readonly #progressKey = tableKey(progressTable, []);
  #kept: { readonly progress: Uint8Array | undefined; readonly tables: TableReader } | undefined;

  /**
   * The store must cache its rows, because the decoded rows are discarded as soon as the store returns a different
   * array for the progress row.
   */
  constructor(store: ByteView, meter: Meter) {
    this.#meter = meter;
    this.#store = store;
  }

  /** Returns the current tables. Use them before the next `await`, and do not modify the rows that they return. */
  current(): TableReader {
    const progress = this.#store.get(this.#progressKey);
    if (progress === undefined || this.#kept?.progress !== progress)
      this.#kept = { progress, tables: cachingReader(this.#store, this.#meter) };
    return this.#kept.tables;
  }
}
