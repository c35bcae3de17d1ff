import { assert, must } from "@holdfast/base";
import type { Change } from "@holdfast/proto/master/v1/watch";

/** The changes of one log entry. */
export interface FeedItem {
  readonly index: number;
  readonly atMs: number;
  readonly changes: readonly Change[];
}

/**
 * A message for a watcher: either the next changes in log order, or a reset. A reset means that the watcher has missed
 * changes and must read everything again.
 */
export type FeedMessage =
  | { readonly kind: "changes"; readonly item: FeedItem }
  | { readonly kind: "reset"; readonly index: number; readonly atMs: number };

/** How many changes are kept for slow watchers. */
export interface ChangeFeedLimits {
  readonly itemsMax: number;
  readonly changesMax: number;
}

/** The default limits, which cover several seconds of full load. A watcher that falls further behind gets a reset. */
export const changeFeedLimits: ChangeFeedLimits = { itemsMax: 4096, changesMax: 32_768 };

/**
 * Keeps the latest changes in memory, and lets watchers read them at their own speed. Each watcher has only a position
 * in the feed rather than its own queue, so slow watchers use no extra memory. A watcher receives a reset if its next
 * item has already been deleted. The feed runs on all masters.
 */
export class ChangeFeed {
  readonly #limits: ChangeFeedLimits;
  /**
   * The items that are still kept start at the position `#head`, and the first of them has the sequence number
   * `#firstSequence`. The elements before `#head` have been cleared.
   */
  #items: (FeedItem | undefined)[] = [];
  #head = 0;
  #firstSequence = 0;
  #changeCount = 0;
  /** The feed still has every change whose log index is greater than this. */
  #floorIndex: number;
  #latest: { readonly index: number; readonly atMs: number };
  #isClosed = false;
  readonly #waiting = new Set<() => void>();

  constructor(appliedIndex: number, limits: ChangeFeedLimits = changeFeedLimits) {
    this.#floorIndex = appliedIndex;
    this.#latest = { index: appliedIndex, atMs: 0 };
    this.#limits = limits;
  }

  /** Adds the changes of the next log entry. If the entry has no changes, only the feed's current index advances. */
  publish(item: FeedItem): void {
    assert(item.index > this.#latest.index, "the feed follows the log");
    this.#latest = { index: item.index, atMs: item.atMs };
    if (item.changes.length === 0) return;
    this.#items.push(item);
    this.#changeCount += item.changes.length;
    this.#forgetOldest();
    this.#wakeAll();
  }

  /**
   * Yields the items after the log index `fromIndex`, until the signal is aborted or the feed is closed. If `fromIndex`
   * is 0, only new items are yielded.
   */
  async *watch(fromIndex: number, signal: AbortSignal): AsyncGenerator<FeedMessage, void, undefined> {
    const startIndex = fromIndex === 0 ? this.#latest.index : fromIndex;
    let cursor = this.#firstSequence;
    let passedIndex = startIndex;
    if (startIndex < this.#floorIndex) {
      cursor = this.#end();
      passedIndex = this.#latest.index;
      yield { kind: "reset", ...this.#latest };
    }
    while (!signal.aborted && !this.#isClosed) {
      if (cursor < this.#firstSequence && passedIndex < this.#floorIndex) {
        cursor = this.#end();
        passedIndex = this.#latest.index;
        yield { kind: "reset", ...this.#latest };
        continue;
      }
      cursor = Math.max(cursor, this.#firstSequence);
      const item = this.#items[this.#head + cursor - this.#firstSequence];
      if (item === undefined) {
        await this.#nextPublish(signal);
        continue;
      }
      cursor += 1;
      if (item.index <= passedIndex) continue;
      passedIndex = item.index;
      yield { kind: "changes", item };
    }
  }

  /**
   * Sends every watcher a reset. Call this when a snapshot has replaced the state, because the individual changes are
   * then unknown.
   */
  reset(at: { readonly index: number; readonly atMs: number }): void {
    // Skipping one sequence number puts the position of every watcher before the first item.
    this.#firstSequence = this.#end() + 1;
    this.#items = [];
    this.#head = 0;
    this.#changeCount = 0;
    this.#floorIndex = at.index;
    this.#latest = at;
    this.#wakeAll();
  }

  /** Closes the feed, which ends every call of `watch`. */
  close(): void {
    this.#isClosed = true;
    this.#wakeAll();
  }

  #end(): number {
    return this.#firstSequence + this.#items.length - this.#head;
  }

  #forgetOldest(): void {
    const { itemsMax, changesMax } = this.#limits;
    while (this.#items.length - this.#head > itemsMax || this.#changeCount > changesMax) {
      const oldest = must(this.#items[this.#head], "a feed that exceeds its limits has an item");
      this.#changeCount -= oldest.changes.length;
      this.#floorIndex = oldest.index;
      this.#items[this.#head] = undefined;
      this.#head += 1;
      this.#firstSequence += 1;
    }
    // Compact the array only occasionally, so that deleting an item takes constant time on average.
    if (this.#head <= itemsMax) return;
    this.#items = this.#items.slice(this.#head);
    this.#head = 0;
  }

  #nextPublish(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        signal.removeEventListener("abort", wake);
        resolve();
      };
      this.#waiting.add(wake);
      signal.addEventListener("abort", wake);
    });
  }

  #wakeAll(): void {
    for (const wake of this.#waiting) wake();
  }
}
