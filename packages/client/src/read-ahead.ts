import { handledElsewhere, sumOf } from "@holdfast/base";
import type { Attempt } from "./attempts.ts";
import type { ChunkFrames, ChunkRead } from "./chunk-plan.ts";

/** The maximum amount of data that is read ahead of the consumer. */
const readAheadBytesMax = 16 * 1024 * 1024;
const chunksAheadMax = 8;

/** Reads of whole chunks from their replicas, by chunk id. */
export type ReplicaReads = ReadonlyMap<bigint, Attempt<ChunkFrames>>;

/**
 * Connects the read of a chunk with the other reads of its download. The members of a stripe are usually neighbours in a
 * file, so a decoder can use the chunks that the download reads anyway.
 */
export interface Neighbours {
  /** Offers the read from this chunk's replicas. A decoded chunk is never offered, so decoders cannot wait for each other. */
  lend(read: Attempt<ChunkFrames>): void;
  /**
   * Returns the download's reads of these chunks, once they have started. Their memory stays valid until the read of this
   * chunk has ended. Chunks that are not nearby are left out.
   */
  borrow(chunkIds: Promise<readonly bigint[]>): Promise<ReplicaReads>;
}

/** The reads of a download, and the way to perform them. */
export interface ReadPlan {
  readonly reads: readonly ChunkRead[];
  readonly chunkIdOf: (read: ChunkRead) => bigint;
  readonly start: (read: ChunkRead, neighbours: Neighbours) => Promise<ChunkFrames>;
}

interface Slot {
  frames?: Promise<ChunkFrames>;
  lent?: Attempt<ChunkFrames>;
  /** The positions of the reads whose memory this read uses. It is "any" until the decoder knows its stripe. */
  borrowed?: "any" | readonly number[] | undefined;
  isOver?: true;
}

/** Runs the reads of a download several chunks ahead of its consumer, and returns their data in order. */
export class ReadAhead {
  readonly #plan: ReadPlan;
  /** The reads that have started and that the consumer has not taken yet. */
  readonly #slots: Slot[] = [];
  /** The position of the first slot in the plan. */
  #first = 0;
  #changed: PromiseWithResolvers<void> | undefined;

  constructor(plan: ReadPlan) {
    this.#plan = plan;
    this.#fill();
  }

  get hasReads(): boolean {
    return this.#slots.length > 0;
  }

  /** Returns the data of the next read, and passes on its errors. The caller may release the memory. */
  async next(): Promise<ChunkFrames> {
    const frames = (await this.#slots[0]?.frames) ?? [];
    while (this.#slots.some(({ borrowed }) => borrowed === "any" || borrowed?.includes(this.#first)))
      await this.#nextChange();
    this.#slots.shift();
    this.#first++;
    this.#fill();
    return frames;
  }

  #fill(): void {
    const { reads, start } = this.#plan;
    for (let position = this.#first + this.#slots.length; this.#fitTogether(this.#first, position); position++) {
      const read = reads[position];
      if (read === undefined) break;
      const slot: Slot = {};
      this.#slots.push(slot);
      slot.frames = start(read, {
        lend: (lent) => void (slot.lent = lent),
        borrow: (chunkIds) => this.#borrow(slot, position, chunkIds),
      }).finally(() => {
        this.#setBorrowed(slot, undefined);
        slot.isOver = true;
      });
      // `next` awaits this promise. If the consumer stops earlier, its error does not matter.
      slot.frames.catch(handledElsewhere);
    }
    this.#announceChange();
  }

  /** Whether the reads from one position through another can be in memory at the same time. */
  #fitTogether(first: number, last: number): boolean {
    if (first === last) return true;
    const reads = this.#plan.reads.slice(first, last + 1);
    return reads.length <= chunksAheadMax && sumOf(reads, ({ lengthBytes }) => lengthBytes) <= readAheadBytesMax;
  }

  async #borrow(slot: Slot, own: number, chunkIds: Promise<readonly bigint[]>): Promise<ReplicaReads> {
    const { reads, chunkIdOf } = this.#plan;
    this.#setBorrowed(slot, "any");
    const wantedIds = await chunkIds;
    // The consumer waits for the borrower, so all borrowed reads must be able to start before it takes the first one.
    const positions = new Map<bigint, number>();
    let [first, last] = [own, own];
    for (const [distance, read] of reads.slice(this.#first, own + chunksAheadMax).entries()) {
      const position = this.#first + distance;
      if (position === own || !read.isWhole || !wantedIds.includes(chunkIdOf(read))) continue;
      if (!this.#fitTogether(Math.min(first, position), Math.max(last, position))) continue;
      [first, last] = [Math.min(first, position), Math.max(last, position)];
      positions.set(chunkIdOf(read), position);
    }
    this.#setBorrowed(slot, [...positions.values()]);
    while (last >= this.#first + this.#slots.length) await this.#nextChange();
    const borrowed = new Map<bigint, Attempt<ChunkFrames>>();
    for (const [chunkId, position] of positions) {
      const lent = this.#slots[position - this.#first]?.lent;
      if (lent !== undefined) borrowed.set(chunkId, lent);
    }
    return borrowed;
  }

  #setBorrowed(slot: Slot, borrowed: Slot["borrowed"]): void {
    if (slot.isOver === true) return;
    slot.borrowed = borrowed;
    this.#announceChange();
  }

  #nextChange(): Promise<void> {
    return (this.#changed ??= Promise.withResolvers()).promise;
  }

  #announceChange(): void {
    this.#changed?.resolve();
    this.#changed = undefined;
  }
}
