import { isHoldfastError } from "@holdfast/base";
import type { KeyValueChange, KeyValueStore } from "@holdfast/runtime";
import { chunkTable, deadBytesOf, type ChunkRow } from "../domain/cluster/chunks/tables.ts";
import type { PackWithDeadBytes } from "../domain/files/content/in-place.ts";
import { parseTableKey } from "../domain/store/tables.ts";
import { tableRange } from "./table-range.ts";

/** One reading of the chunk table, kept up to date by later changes. */
interface Scan {
  readonly packs: Map<number, PackWithDeadBytes>;
  /** Over all replicas. */
  deadBytes: number;
  /** While the table is being read: chunks that changed meanwhile, whose rows in the reading are outdated. */
  changedIds: Set<number> | undefined;
}

/**
 * The packs that contain bytes of deleted files, in memory. The first question starts a reading of the chunk table in
 * the background, so only masters that have led pay for it. Until it ends, the answers are undefined.
 */
export class PackIndex {
  readonly #store: KeyValueStore;
  #scan: Scan | undefined;

  constructor(store: KeyValueStore) {
    this.#store = store;
  }

  /** Unordered. Do not await while iterating. */
  packs(): Iterable<PackWithDeadBytes> | undefined {
    return this.#finishedScan()?.packs.values();
  }

  /** Dead bytes of all packs, over all replicas. */
  deadBytes(): number | undefined {
    return this.#finishedScan()?.deadBytes;
  }

  /** Call it with every batch of changes, in order, before or while the store takes it. */
  note(batch: readonly KeyValueChange[]): void {
    const scan = this.#scan;
    if (scan === undefined) return;
    for (const { key, value } of batch) {
      if (key[0] !== chunkTable.tag) continue;
      const [chunkId] = parseTableKey(chunkTable, key);
      scan.changedIds?.add(chunkId);
      setRow(scan, chunkId, value === undefined ? undefined : chunkTable.value.decode(value));
    }
  }

  /** Drops everything and ends a reading. Call it when the state is replaced or the store closes. */
  forget(): void {
    this.#scan = undefined;
  }

  #finishedScan(): Scan | undefined {
    if (this.#scan === undefined) {
      this.#scan = { packs: new Map(), deadBytes: 0, changedIds: new Set() };
      void this.#read(this.#scan);
    }
    return this.#scan.changedIds === undefined ? this.#scan : undefined;
  }

  /** After an error of the store, the next question starts again. */
  async #read(scan: Scan): Promise<void> {
    try {
      for await (const [[chunkId], row] of tableRange(this.#store, chunkTable)) {
        if (this.#scan !== scan) return;
        if (scan.changedIds?.has(chunkId) === false) setRow(scan, chunkId, row);
      }
      scan.changedIds = undefined;
    } catch (error) {
      if (this.#scan !== scan) return;
      if (!isHoldfastError(error)) throw error;
      this.forget();
    }
  }
}

function setRow(scan: Scan, chunkId: number, row: ChunkRow | undefined): void {
  const before = scan.packs.get(chunkId);
  if (before !== undefined) scan.deadBytes -= before.deadBytes * before.confirmedNodeIds.length;
  const deadBytes = row === undefined ? 0 : deadBytesOf(row);
  if (row === undefined || deadBytes === 0) {
    scan.packs.delete(chunkId);
    return;
  }
  const { lengthBytes, confirmedNodeIds } = row;
  scan.packs.set(chunkId, { chunkId, heldBytes: lengthBytes - deadBytes, deadBytes, confirmedNodeIds });
  scan.deadBytes += deadBytes * confirmedNodeIds.length;
}
