import { assert } from "@holdfast/base";
import { drainMicrotasks, microtaskRunner } from "../node/drain-microtasks.ts";
import { hash32, mix32 } from "./seeded-random.ts";

export interface Scheduled {
  /** Cancels the item, so that it does not run. Idempotent. */
  cancel(): void;
}

const runMicrotasks = microtaskRunner();
/** After this many items, the scheduler yields to the event loop, so that a run can be interrupted. */
const sliceItemsMax = 1000;

interface Item {
  readonly atMs: number;
  readonly sequence: number;
  readonly label: string;
  readonly detail: number;
  run: (() => void) | undefined;
}

/**
 * Holds the virtual time and a queue of all future events: timers, network messages and completed disk operations.
 * Items run in time order, and ties run in the order in which they were scheduled. All promise reactions that an item
 * triggers run before the next item, which makes runs deterministic.
 */
export class Scheduler {
  #nowMs = 0;
  #sequence = 0;
  #executedCount = 0;
  #trace = hash32("");
  readonly #heap: Item[] = [];
  #onItem: ((atMs: number, label: string) => void) | undefined;
  #onEarlier: (() => void) | undefined;

  /** The virtual time since the start of the simulation, in ms. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Number of items run so far. */
  get executedCount(): number {
    return this.#executedCount;
  }

  /** A hash of the time, label and detail of every item that has run so far. Identical runs have the same hash. */
  get traceHash(): string {
    return `${this.#executedCount}-${this.#trace.toString(16).padStart(8, "0")}`;
  }

  /** The time at which the next item is due, or undefined if no item is scheduled. */
  get nextAtMs(): number | undefined {
    return this.#heap[0]?.atMs;
  }

  /** Sets the callback for when a new item becomes the earliest one. Pass undefined to remove it. */
  onEarlier(callback: (() => void) | undefined): void {
    this.#onEarlier = callback;
  }

  /** Sets a callback that is called before every item. Use it to find the first difference between two runs. */
  observe(onItem: (atMs: number, label: string) => void): void {
    this.#onItem = onItem;
  }

  /**
   * Runs `run` after `delayMs` of virtual time. `label` and `detail` are part of the trace hash, so they must be
   * deterministic. Put numbers into `detail`, so that the label can be a constant string.
   */
  schedule(delayMs: number, label: string, run: () => void, detail = 0): Scheduled {
    assert(delayMs >= 0 && Number.isFinite(delayMs), "virtual time does not go back");
    const item: Item = { atMs: this.#nowMs + delayMs, sequence: this.#sequence++, label, detail, run };
    this.#push(item);
    if (this.#heap[0] === item) this.#onEarlier?.();
    return { cancel: () => void (item.run = undefined) };
  }

  /**
   * Runs the next item if it is due by `limitMs`, and returns whether an item ran. Errors from the item are passed on.
   */
  async step(limitMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    if (!this.#runNext(limitMs)) return false;
    await drainMicrotasks();
    return true;
  }

  /** Runs all items that are due within `durationMs`, and advances the virtual time by that duration. */
  async runFor(durationMs: number): Promise<void> {
    const end = this.#nowMs + durationMs;
    await this.#run(() => false, end);
    // Another run may have gone further in the meantime, for example while the world follows real time.
    this.#nowMs = Math.max(this.#nowMs, end);
  }

  /**
   * Runs items until the condition is true, and returns true. Returns false if `limitMs` passes or no items are left
   * before then.
   */
  async runUntil(condition: () => boolean, limitMs: number): Promise<boolean> {
    await this.#run(condition, this.#nowMs + limitMs);
    return condition();
  }

  /** Runs items until the condition is true or the time is over. */
  async #run(condition: () => boolean, limitMs: number): Promise<void> {
    await drainMicrotasks();
    if (runMicrotasks === undefined) {
      let hasMore = true;
      while (hasMore && !condition()) hasMore = await this.step(limitMs);
      return;
    }
    // Run items in slices, because waiting for the event loop after every item would take a third of the simulation's
    // running time.
    let isDone = false;
    while (!isDone) isDone = await this.#runSlice(runMicrotasks, condition, limitMs);
  }

  /** Runs many items within one event loop callback. Returns true when the run has ended. */
  #runSlice(drain: () => void, condition: () => boolean, limitMs: number): Promise<boolean> {
    return new Promise((resolve, reject) => {
      setImmediate(() => {
        try {
          for (let count = 0; count < sliceItemsMax; count++) {
            if (condition() || !this.#runNext(limitMs)) return resolve(true);
            drain();
          }
          resolve(false);
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
        }
      });
    });
  }

  #runNext(limitMs: number): boolean {
    for (;;) {
      const item = this.#heap[0];
      if (item === undefined || item.atMs > limitMs) return false;
      this.#pop();
      const run = item.run;
      if (run === undefined) continue;
      item.run = undefined;
      assert(item.atMs >= this.#nowMs, "virtual time does not go back");
      this.#nowMs = item.atMs;
      this.#executedCount++;
      this.#trace = mix32(mix32(this.#trace, Math.round(item.atMs * 1000)), item.detail);
      this.#trace = hash32(item.label, this.#trace);
      this.#onItem?.(item.atMs, item.label);
      run();
      return true;
    }
  }

  /** Inserts an item into the binary min-heap. */
  #push(item: Item): void {
    const heap = this.#heap;
    let index = heap.length;
    heap.push(item);
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex];
      if (parent === undefined || !isBefore(item, parent)) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = item;
  }

  /** Removes the earliest item from the heap. */
  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let index = 0;
    for (;;) {
      let childIndex = index * 2 + 1;
      let child = heap[childIndex];
      const right = heap[childIndex + 1];
      if (child !== undefined && right !== undefined && isBefore(right, child)) {
        child = right;
        childIndex++;
      }
      if (child === undefined || !isBefore(child, last)) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = last;
  }
}

function isBefore(left: Item, right: Item): boolean {
  return left.atMs === right.atMs ? left.sequence < right.sequence : left.atMs < right.atMs;
}
