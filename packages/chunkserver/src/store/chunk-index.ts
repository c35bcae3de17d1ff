import { hash } from "node:crypto";
import { assert, bucketCount, generationMax } from "@holdfast/base";
import { folderCycleIds, folderIdOf, idsPerFolder } from "./chunk-paths.ts";
import type { ChunkKey, HeldChunk } from "./chunk-store.ts";

const digestModulus = 2 ** 48;
/** A slot's value is `generation * generationUnit + length`; lengths stay below 128 MiB. */
const generationUnit = 2 ** 27;
const slotsMin = 1024;
const loadFactorMax = 0.7;
const scratch = Buffer.alloc(16);

/** Computes the 48-bit digest of a replica. See "Digest of the inventory" in docs/reference/formats/chunk-file.md. */
export function replicaDigest(chunk: HeldChunk): number {
  scratch.writeUInt32BE(Math.floor(chunk.chunkId / 2 ** 32), 0);
  scratch.writeUInt32BE(chunk.chunkId >>> 0, 4);
  scratch.writeUInt32BE(chunk.generation, 8);
  scratch.writeUInt32BE(chunk.lengthBytes, 12);
  return hash("sha256", scratch, "buffer").readUIntBE(0, 6);
}

/** The bucket that a chunk belongs to. */
export function bucketOf(chunkId: number): number {
  return chunkId % bucketCount;
}

/**
 * The inventory in memory, about 24 bytes per replica: an open-addressing hash table in typed arrays, with linear
 * probing. It also maintains the bucket digests.
 */
export class ChunkIndex {
  // 0 marks a free slot; chunk ids start at 1.
  #ids = new Float64Array(slotsMin);
  #values = new Float64Array(slotsMin);
  readonly #digests = new Float64Array(bucketCount);
  readonly #counts = new Uint32Array(bucketCount);
  /** The number of replicas in each folder that has any, by folder id. There are at most 65,536 folders. */
  readonly #folderCounts = new Map<number, number>();
  /** The values of `chunkId / folderCycleIds`, rounded down, that have occurred. */
  readonly #cycles = new Set<number>();
  #count = 0;
  #usedBytes = 0;

  get count(): number {
    return this.#count;
  }

  /** Sum of the lengths of all replicas. */
  get usedBytes(): number {
    return this.#usedBytes;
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
    if (this.#count + 1 > this.#ids.length * loadFactorMax) this.#grow();
    this.#insert(chunk.chunkId, chunk.generation * generationUnit + chunk.lengthBytes);
    this.#account(chunk, 1);
    return true;
  }

  /** Returns the removed replica, or undefined if there was none. */
  remove(key: ChunkKey): HeldChunk | undefined {
    const slot = this.#find(key);
    if (slot === undefined) return undefined;
    const removed = this.#chunkAt(slot);
    this.#shiftBack(slot);
    this.#account(removed, -1);
    return removed;
  }

  /** All replicas in any order. Do not change the index while iterating. */
  *all(): Generator<HeldChunk> {
    for (let slot = 0; slot < this.#ids.length; slot++) if (this.#ids[slot] !== 0) yield this.#chunkAt(slot);
  }

  listBucket(bucket: number): HeldChunk[] {
    const chunks: HeldChunk[] = [];
    if (this.#counts[bucket] === 0) return chunks;
    for (let slot = 0; slot < this.#ids.length; slot++) {
      const chunkId = this.#ids[slot] ?? 0;
      if (chunkId !== 0 && bucketOf(chunkId) === bucket) chunks.push(this.#chunkAt(slot));
    }
    return chunks;
  }

  /** Returns the ids of the folders that contain replicas, in any order. See `folderIdOf`. */
  folderIds(): number[] {
    return [...this.#folderCounts.keys()];
  }

  /** Returns the replicas in one folder. It looks up the ids that belong there, and does not scan the index. */
  listFolder(folderId: number): HeldChunk[] {
    const chunks: HeldChunk[] = [];
    if (!this.#folderCounts.has(folderId)) return chunks;
    const mask = this.#ids.length - 1;
    for (const cycle of this.#cycles) {
      const firstId = cycle * folderCycleIds + folderId;
      for (let chunkId = firstId; chunkId < firstId + idsPerFolder; chunkId++)
        for (let slot = this.#homeOf(chunkId); this.#ids[slot] !== 0; slot = (slot + 1) & mask)
          if (this.#ids[slot] === chunkId) chunks.push(this.#chunkAt(slot));
    }
    return chunks;
  }

  /** Digests of all 256 buckets, in order. */
  digests(): number[] {
    return Array.from(this.#digests);
  }

  /** Updates the digests and totals for a replica that was added (1) or removed (-1). */
  #account(chunk: HeldChunk, sign: 1 | -1): void {
    const bucket = bucketOf(chunk.chunkId);
    const digest = (this.#digests[bucket] ?? 0) + sign * replicaDigest(chunk);
    this.#digests[bucket] = (digest + digestModulus) % digestModulus;
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + sign;
    this.#count += sign;
    this.#usedBytes += sign * chunk.lengthBytes;
    const folderId = folderIdOf(chunk.chunkId);
    const folderCount = (this.#folderCounts.get(folderId) ?? 0) + sign;
    if (folderCount === 0) this.#folderCounts.delete(folderId);
    else this.#folderCounts.set(folderId, folderCount);
    this.#cycles.add(Math.floor(chunk.chunkId / folderCycleIds));
  }

  #valueAt(slot: number): number {
    return this.#values[slot] ?? 0;
  }

  #chunkAt(slot: number): HeldChunk {
    const value = this.#valueAt(slot);
    return {
      chunkId: this.#ids[slot] ?? 0,
      generation: Math.floor(value / generationUnit),
      lengthBytes: value % generationUnit,
    };
  }

  #homeOf(chunkId: number): number {
    // Fibonacci hashing: consecutive ids are the normal case and must not fill consecutive slots.
    const mixed = Math.imul(chunkId >>> 0, 0x9e3779b1) ^ Math.imul(Math.floor(chunkId / 2 ** 32), 0x85ebca6b);
    return (mixed >>> 7) & (this.#ids.length - 1);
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
    ids.forEach((chunkId, slot) => {
      if (chunkId !== 0) this.#insert(chunkId, values[slot] ?? 0);
    });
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
