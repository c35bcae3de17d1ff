import { progressTable } from "@holdfast/domain/kernel";
import { decodingOnce, readerOf, tableKey, type ByteView, type TableReader } from "@holdfast/domain/store";

/**
 * The maximum size of the rows that are kept, measured in their stored form. Decoded rows use about five times as much
 * memory.
 */
const keptBytesMax = 1024 * 1024;
const rowOverheadBytes = 32;

/**
 * Keeps the rows that queries have decoded until the next log entry is applied. Most queries read the same folders,
 * nodes and counters.
 */
export class QueryRows {
  readonly #store: ByteView;
  readonly #progressKey = tableKey(progressTable, []);
  #kept: { readonly progress: Uint8Array | undefined; readonly tables: TableReader } | undefined;
  #keptBytes = 0;

  /**
   * The store must cache its rows, because the decoded rows are discarded as soon as the store returns a different
   * array for the progress row.
   */
  constructor(store: ByteView) {
    this.#store = store;
  }

  /** Returns the current tables. Use them before the next `await`, and do not modify the rows that they return. */
  current(): TableReader {
    const progress = this.#store.get(this.#progressKey);
    if (progress !== undefined && this.#kept?.progress === progress && this.#keptBytes <= keptBytesMax)
      return this.#kept.tables;
    this.#keptBytes = 0;
    this.#kept = { progress, tables: decodingOnce(readerOf({ get: (key) => this.#read(key) })) };
    return this.#kept.tables;
  }

  #read(key: Uint8Array): Uint8Array | undefined {
    const value = this.#store.get(key);
    this.#keptBytes += rowOverheadBytes + key.length + (value?.length ?? 0);
    return value;
  }
}
