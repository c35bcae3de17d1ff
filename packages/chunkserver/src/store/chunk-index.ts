import { addDigests, bucketCount, bucketOf, replicaDigest, subtractDigest } from "@holdfast/base";
import { BucketTable } from "./bucket-table.ts";
import { folderCycleIds, folderIdOf, idsPerFolder } from "./chunk-paths.ts";
import type { BucketPart, ChunkKey, HeldChunk } from "./chunk-store.ts";

/**
 * A set of replicas in memory, with the digests of its buckets. It takes 20 to 53 bytes per replica. Each bucket has its
 * own table, so that no operation has to touch more than a 256th of the replicas at once.
 */
export class ChunkIndex {
  readonly #tables = Array.from<BucketTable | undefined>({ length: bucketCount });
  readonly #digests = new Float64Array(bucketCount);
  /** The number of replicas in each non-empty folder, by folder id. There are at most 65,536 folders. */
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
    return this.#tables[bucketOf(key.chunkId)]?.lengthOf(key);
  }

  has(key: ChunkKey): boolean {
    return this.lengthOf(key) !== undefined;
  }

  /** Returns false if the replica exists already. */
  add(chunk: HeldChunk): boolean {
    const bucket = bucketOf(chunk.chunkId);
    const isAdded = (this.#tables[bucket] ??= new BucketTable(bucket)).add(chunk);
    if (isAdded) this.#account(chunk, 1);
    return isAdded;
  }

  /** Returns the removed replica, or undefined if there was none. */
  remove(key: ChunkKey): HeldChunk | undefined {
    const removed = this.#tables[bucketOf(key.chunkId)]?.remove(key);
    if (removed !== undefined) this.#account(removed, -1);
    return removed;
  }

  /** Lists one bucket after another. The index may change in the meantime. */
  *all(): Generator<HeldChunk> {
    for (let bucket = 0; bucket < bucketCount; bucket++) yield* this.listBucket(bucket);
  }

  /** See `ChunkStore.listBucket`. */
  listBucket(bucket: number, part?: BucketPart): IterableIterator<HeldChunk> {
    return this.#tables[bucket]?.list(part) ?? [].values();
  }

  /** Returns the ids of the folders that contain replicas, in any order. See `folderIdOf`. */
  folderIds(): number[] {
    return [...this.#folderCounts.keys()];
  }

  /** Returns the replicas in one folder. It looks up the ids that belong there, and does not scan the index. */
  listFolder(folderId: number): HeldChunk[] {
    const chunks: HeldChunk[] = [];
    if (!this.#folderCounts.has(folderId)) return chunks;
    for (const cycle of this.#cycles) {
      const firstId = cycle * folderCycleIds + folderId;
      for (let chunkId = firstId; chunkId < firstId + idsPerFolder; chunkId++)
        this.#tables[bucketOf(chunkId)]?.collect(chunkId, chunks);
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
    this.#digests[bucket] = (sign > 0 ? addDigests : subtractDigest)(this.#digests[bucket] ?? 0, replicaDigest(chunk));
    this.#count += sign;
    this.#usedBytes += sign * chunk.lengthBytes;
    const folderId = folderIdOf(chunk.chunkId);
    const folderCount = (this.#folderCounts.get(folderId) ?? 0) + sign;
    if (folderCount === 0) this.#folderCounts.delete(folderId);
    else this.#folderCounts.set(folderId, folderCount);
    this.#cycles.add(Math.floor(chunk.chunkId / folderCycleIds));
  }
}
