import { assert, bucketCount, generationMax } from "@holdfast/base";
import type { BucketPart, ChunkKey, HeldChunk } from "./chunk-store.ts";

/** A slot's value is `generation * generationUnit + length`; lengths stay below 128 MiB. */
const generationUnit = 2 ** 27;
const slotsMin = 8;

/** The replicas of one bucket: an open-addressing hash table in typed arrays, with linear probing. */
export class BucketTable {
  // 0 marks a free slot; chunk ids start at 1.
  #ids = new Float64Array(slotsMin);
  #values = new Float64Array(slotsMin);
  #count = 0;
  readonly #loadFactorMax: number;

  constructor(bucket: number) {
    // All buckets fill at the same rate. With the same limit, they would all grow at the same moment.
    this.#loadFactorMax = 0.6 + (0.2 * bucket) / bucketCount;
  }

  lengthOf(key: ChunkKey): number | undefined {
    const slot = this.#find(key);
    return slot === undefined ? undefined : this.#valueAt(slot) % generationUnit;
  }

  /** Returns false if the replica exists already. */
  add(chunk: HeldChunk): boolean {
    assert(chunk.chunkId > 0, "chunk ids start at 1");
    assert(chunk.lengthBytes < generationUnit, "a length fits the index");
    assert(chunk.generation <= generationMax, "a generation fits the index");
    if (this.#find(chunk) !== undefined) return false;
    if (++this.#count > this.#ids.length * this.#loadFactorMax) this.#grow();
    this.#insert(chunk.chunkId, chunk.generation * generationUnit + chunk.lengthBytes);
    return true;
  }

  /** Returns the removed replica, or undefined if there was none. */
  remove(key: ChunkKey): HeldChunk | undefined {
    const slot = this.#find(key);
    if (slot === undefined) return undefined;
    const removed = replicaOf(key.chunkId, this.#valueAt(slot));
    this.#shiftBack(slot);
    this.#count--;
    return removed;
  }

  /** Iterates over a copy of the table, so the table may change in the meantime. */
  list({ part, partCount }: BucketPart = { part: 0, partCount: 1 }): IterableIterator<HeldChunk> {
    if (partCount > 1) return this.#listPart(part, partCount).values();
    return replicasIn(this.#ids.slice(), this.#values.slice());
  }

  #listPart(part: number, partCount: number): HeldChunk[] {
    const ids = this.#ids;
    const found: HeldChunk[] = [];
    for (let slot = 0; slot < ids.length; slot++) {
      const chunkId = ids[slot] ?? 0;
      if (chunkId !== 0 && ((chunkId / bucketCount) >>> 0) % partCount === part)
        found.push(replicaOf(chunkId, this.#valueAt(slot)));
    }
    return found;
  }

  /** Appends every generation of a chunk to `found`. */
  collect(chunkId: number, found: HeldChunk[]): void {
    const mask = this.#ids.length - 1;
    for (let slot = this.#homeOf(chunkId); this.#ids[slot] !== 0; slot = (slot + 1) & mask)
      if (this.#ids[slot] === chunkId) found.push(replicaOf(chunkId, this.#valueAt(slot)));
  }

  #valueAt(slot: number): number {
    return this.#values[slot] ?? 0;
  }

  #homeOf(chunkId: number): number {
    // Fibonacci hashing: consecutive ids are the normal case and must not fill consecutive slots.
    const mixed = Math.imul(chunkId / bucketCount, 0x9e3779b1) ^ Math.imul(chunkId / 2 ** 40, 0x85ebca6b);
    return mixed >>> Math.clz32(this.#ids.length - 1);
  }

  #find(key: ChunkKey): number | undefined {
    const mask = this.#ids.length - 1;
    for (let slot = this.#homeOf(key.chunkId); this.#ids[slot] !== 0; slot = (slot + 1) & mask) {
      const isSame = this.#ids[slot] === key.chunkId;
      if (isSame && Math.floor(this.#valueAt(slot) / generationUnit) === key.generation) return slot;
    }
    return undefined;
  }

  #insert(chunkId: number, value: number): void {
    const mask = this.#ids.length - 1;
    let slot = this.#homeOf(chunkId);
    while (this.#ids[slot] !== 0) slot = (slot + 1) & mask;
    this.#ids[slot] = chunkId;
    this.#values[slot] = value;
  }

  #grow(): void {
    const ids = this.#ids;
    const values = this.#values;
    this.#ids = new Float64Array(ids.length * 2);
    this.#values = new Float64Array(ids.length * 2);
    for (let slot = 0; slot < ids.length; slot++) if (ids[slot] !== 0) this.#insert(ids[slot] ?? 0, values[slot] ?? 0);
  }

  /**
   * Moves later entries into the slot of a removed entry, because a search would otherwise stop at the empty slot
   * (Knuth, section 6.4, algorithm R).
   */
  #shiftBack(removedSlot: number): void {
    const mask = this.#ids.length - 1;
    let hole = removedSlot;
    for (let slot = (hole + 1) & mask; this.#ids[slot] !== 0; slot = (slot + 1) & mask) {
      const home = this.#homeOf(this.#ids[slot] ?? 0);
      const isHomeBetween = hole <= slot ? hole < home && home <= slot : hole < home || home <= slot;
      if (isHomeBetween) continue;
      this.#ids[hole] = this.#ids[slot] ?? 0;
      this.#values[hole] = this.#valueAt(slot);
      hole = slot;
    }
    this.#ids[hole] = 0;
    this.#values[hole] = 0;
  }
}

function replicaOf(chunkId: number, value: number): HeldChunk {
  return { chunkId, generation: Math.floor(value / generationUnit), lengthBytes: value % generationUnit };
}

function* replicasIn(ids: Float64Array, values: Float64Array): Generator<HeldChunk> {
  // An odd stride visits every slot once. Adding replicas to another table in slot order would take quadratic time,
  // because they would all collide at its start.
  const stride = Math.floor(ids.length * 0.618_034) | 1;
  for (let step = 0, slot = 0; step < ids.length; step++, slot = (slot + stride) % ids.length) {
    const chunkId = ids[slot] ?? 0;
    if (chunkId !== 0) yield replicaOf(chunkId, values[slot] ?? 0);
  }
}
