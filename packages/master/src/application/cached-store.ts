import { handledElsewhere } from "@holdfast/base";
import { keyText, layeredRead, type LayeredView, type RowChange } from "@holdfast/domain/store";
import type { KeyValueChange, KeyValueRange, KeyValueSnapshot, KeyValueStore, Timer, Timers } from "@holdfast/runtime";

/** The default size of one cache generation. The cache has two generations, so it holds up to twice this many bytes. */
const defaultHalfBytes = 16 * 2 ** 20;
/** The estimated memory that a cached row uses in addition to its key and value. */
const rowOverheadBytes = 128;
/** Larger values are not cached. */
const valueBytesMax = 64 * 1024;
/**
 * How long the cache delays writes that need not be durable. Every batch rewrites the same counters and folders, so
 * merging the batches saves writes. Most staged files also move to the nodes during this delay, so their bytes never
 * reach the store.
 */
const gatherMs = 1000;
/** If more rows or bytes than this are delayed, they are written immediately, and the writer waits for the store. */
const gatheredRowsMax = 16_384;
const gatheredBytesMax = 8 * 2 ** 20;

export interface CachedStoreOptions {
  readonly halfBytes?: number;
  /** If timers are given, writes that need not be durable are delayed and merged. Otherwise no write is delayed. */
  readonly timers?: Timers;
  /** Called with every batch before readers can see it. */
  readonly onWrite?: (batch: readonly KeyValueChange[]) => void;
}

/**
 * A cache in front of a store. It exists because every command reads counters and folders, and a read from LevelDB
 * costs ten times as much as a cache hit. All writes must go through the cache. It also remembers which rows don't
 * exist.
 *
 * The cache has a young and an old generation. When the young generation is full, it replaces the old one, which evicts
 * the rows that have not been read recently.
 *
 * Writes that need not be durable are delayed briefly and written as one atomic batch, so a crash loses either all of
 * them or none. If a delayed write fails, the next call of `write` throws the error.
 */
export class CachedStore implements KeyValueStore, LayeredView {
  private readonly store: KeyValueStore;
  private readonly readStore: LayeredView["getText"];
  private readonly halfBytes: number;
  private readonly timers: Timers | undefined;
  private readonly onWrite: CachedStoreOptions["onWrite"];
  private young = new Map<string, Uint8Array | undefined>();
  private old = new Map<string, Uint8Array | undefined>();
  private youngBytes = 0;
  private gathered = new Map<string, KeyValueChange>();
  private gatheredBytes = 0;
  private timer: Timer | undefined;
  /** The number of batches that the store has not confirmed yet. */
  private unconfirmedCount = 0;
  private failure: { readonly thrown: unknown } | undefined;

  constructor(store: KeyValueStore, options: CachedStoreOptions = {}) {
    this.store = store;
    this.readStore = layeredRead(store);
    this.halfBytes = options.halfBytes ?? defaultHalfBytes;
    this.timers = options.timers;
    this.onWrite = options.onWrite;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.getText(keyText(key), key);
  }

  getText(text: string, key: Uint8Array): Uint8Array | undefined {
    const young = this.young.get(text);
    if (young !== undefined || this.young.has(text)) return young;
    const isOld = this.old.has(text);
    const value = isOld ? this.old.get(text) : this.readBelow(text, key);
    this.remember(text, value);
    return value;
  }

  async write(batch: readonly RowChange[], options?: { readonly isDurable?: boolean }): Promise<void> {
    if (this.failure !== undefined) throw this.failure.thrown;
    this.onWrite?.(batch);
    for (const change of batch) {
      const text = change.text ?? keyText(change.key);
      this.gatheredBytes += sizeOf(change) - sizeOf(this.gathered.get(text));
      this.gathered.set(text, change);
      this.refresh(text, change.value);
    }
    const isDurable = options?.isDurable === true;
    const isFull = this.gathered.size > gatheredRowsMax || this.gatheredBytes > gatheredBytesMax;
    if (isDurable || isFull || this.timers === undefined) return this.flush(isDurable);
    this.timer ??= this.timers.after(gatherMs, () => this.flushWhenIdle());
  }

  range(range: KeyValueRange): AsyncIterable<readonly [key: Uint8Array, value: Uint8Array]> {
    this.passDelayed();
    return this.store.range(range);
  }

  /** Passes the delayed writes to the store immediately. If the store fails, the next write throws the error. */
  passDelayed(): void {
    if (this.gathered.size > 0) this.flush(false).catch(handledElsewhere);
  }

  async snapshot(): Promise<KeyValueSnapshot> {
    if (this.gathered.size > 0) await this.flush(false);
    return this.store.snapshot();
  }

  async close(): Promise<void> {
    try {
      if (this.gathered.size > 0 && this.failure === undefined) await this.flush(false);
    } finally {
      this.timer?.cancel();
      this.young.clear();
      this.old.clear();
      await this.store.close();
    }
  }

  /** Drops the cache and delayed writes, because the content of the store was replaced. */
  forget(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.dropCachedRows();
    this.gathered = new Map();
    this.gatheredBytes = 0;
  }

  /** Frees the memory of the cached rows. Delayed writes are kept. */
  dropCachedRows(): void {
    this.young.clear();
    this.old.clear();
    this.youngBytes = 0;
  }

  /** Returns the number of cached rows. */
  rowCount(): number {
    return this.young.size + this.old.size;
  }

  private readBelow(text: string, key: Uint8Array): Uint8Array | undefined {
    const gathered = this.gathered.get(text);
    return gathered === undefined ? this.readStore(text, key) : gathered.value;
  }

  /**
   * Postpones the flush while the store is busy, so that a slow store receives fewer, larger batches. Any error is
   * thrown by the next write.
   */
  private flushWhenIdle(): void {
    this.timer = undefined;
    if (this.unconfirmedCount > 0 && this.timers !== undefined)
      this.timer = this.timers.after(gatherMs, () => this.flushWhenIdle());
    else this.flush(false).catch(handledElsewhere);
  }

  /** Writes the delayed rows to the store as one batch. From then on, readers get these rows from the store. */
  private async flush(isDurable: boolean): Promise<void> {
    this.timer?.cancel();
    this.timer = undefined;
    const changes = [...this.gathered.values()];
    this.unconfirmedCount += 1;
    try {
      const written = isDurable ? this.store.write(changes, { isDurable }) : this.store.write(changes);
      this.gathered = new Map();
      this.gatheredBytes = 0;
      await written;
    } catch (thrown) {
      this.failure ??= { thrown };
      throw thrown;
    } finally {
      this.unconfirmedCount -= 1;
    }
  }

  /**
   * Updates a row that is already cached. A new row is not cached until it is read, because most new rows are never
   * read and would only slow down garbage collection.
   */
  private refresh(text: string, value: Uint8Array | undefined): void {
    if (this.young.get(text) !== undefined) return this.remember(text, value);
    this.young.delete(text);
    this.old.delete(text);
  }

  private remember(text: string, value: Uint8Array | undefined): void {
    if (value !== undefined && value.length > valueBytesMax) {
      this.young.delete(text);
      this.old.delete(text);
      return;
    }
    // A rewritten row is counted twice. This is harmless, because it only makes the cache start a new generation a
    // little earlier.
    this.youngBytes += rowOverheadBytes + text.length + (value?.length ?? 0);
    this.young.set(text, value);
    if (this.youngBytes < this.halfBytes) return;
    this.old = this.young;
    this.young = new Map();
    this.youngBytes = 0;
  }
}

function sizeOf(change: KeyValueChange | undefined): number {
  return (change?.key.length ?? 0) + (change?.value?.length ?? 0);
}
