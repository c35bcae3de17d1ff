import type { Clock } from "@holdfast/runtime";
import type { HeldChunk, InventoryListener } from "../store/chunk-store.ts";

/** The size of each of the two maps of write times. When the newer map is full, the older map is discarded. */
const rememberedMin = 16_384;

/**
 * Remembers when the most recent replicas were written. Every write verifies the SHA-256, so a replica's write time
 * also counts as its last verification time. This class listens for inventory changes, and passes each change on to the
 * next listener.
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

  /** Returns the wall-clock time of the write, or 0 if it is not remembered. */
  writtenAtMs(chunkId: number): number {
    return this.#newer.get(chunkId) ?? this.#older.get(chunkId) ?? 0;
  }

  /** Sets the single listener that is called after a replica was added. */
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

  missing(chunk: HeldChunk): void {
    this.#next.missing(chunk);
  }

  corrupt(chunk: HeldChunk): void {
    this.#next.corrupt(chunk);
  }
}
