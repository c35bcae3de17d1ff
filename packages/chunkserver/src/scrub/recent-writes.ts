import type { Clock } from "@holdfast/runtime";
import type { HeldChunk, InventoryListener } from "../store/chunk-store.ts";

/** At least so many writes are remembered, and at most twice as many. */
const rememberedMin = 16_384;

/**
 * When the latest replicas were written, and so compared with their SHA-256. It is kept in memory only; for all others the
 * scrub knows a time. It passes the changes of the inventory on to another listener.
 */
export class RecentWrites implements InventoryListener {
  readonly #clock: Clock;
  readonly #next: InventoryListener;
  #onAdded: (() => void) | undefined;
  #newer = new Map<number, number>();
  #older = new Map<number, number>();

  constructor(clock: Clock, next: InventoryListener) {
    this.#clock = clock;
    this.#next = next;
  }

  /** In wall-clock ms; 0 = not remembered. */
  writtenAtMs(chunkId: number): number {
    return this.#newer.get(chunkId) ?? this.#older.get(chunkId) ?? 0;
  }

  /** Sets the one function that is called after a replica was added. */
  onAdded(listener: () => void): void {
    this.#onAdded = listener;
  }

  added(chunk: HeldChunk): void {
    if (this.#newer.size === rememberedMin) [this.#older, this.#newer] = [this.#newer, new Map<number, number>()];
    this.#newer.set(chunk.chunkId, this.#clock.wallMs());
    this.#next.added(chunk);
    this.#onAdded?.();
  }

  trimmed(chunk: HeldChunk): void {
    this.#next.trimmed(chunk);
  }

  corrupt(chunk: HeldChunk): void {
    this.#next.corrupt(chunk);
  }
}
