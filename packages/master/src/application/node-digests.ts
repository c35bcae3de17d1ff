import { Semaphore, type KeyValueChange, type KeyValueStore } from "@holdfast/runtime";
import { inventoryBucketCount, nodeBucketTable } from "../domain/cluster/chunks/tables.ts";
import { parseTableKey, readerOf } from "../domain/store/tables.ts";
import { tableRange } from "./table-range.ts";

/**
 * The expected inventory digests of all nodes, in memory. Each node has 256, which are compared every ten seconds, and
 * the rows of a thousand nodes don't fit into the store's cache. A node's digests are loaded on first use and then
 * updated by every batch.
 */
export class NodeDigests {
  readonly #store: KeyValueStore;
  readonly #byNode = new Map<number, Float64Array>();
  /** Nodes whose rows are being read, with the changes that arrived meanwhile, by bucket. */
  readonly #loading = new Map<number, Map<number, number>>();
  readonly #loadLock = new Semaphore(1);

  constructor(store: KeyValueStore) {
    this.#store = store;
  }

  /**
   * Loads a node's digests, so that `digestOf` needs no read. Loads one node at a time: after an election a thousand
   * nodes ask at once, and reading all their rows together would delay heartbeats.
   */
  async ready(nodeId: number): Promise<void> {
    if (this.#byNode.has(nodeId)) return;
    await this.#loadLock.run(() => this.#load(nodeId));
  }

  async #load(nodeId: number): Promise<void> {
    if (this.#byNode.has(nodeId)) return;
    const late = new Map<number, number>();
    this.#loading.set(nodeId, late);
    const digests = new Float64Array(inventoryBucketCount);
    try {
      for await (const [[, bucket], { digest }] of tableRange(this.#store, nodeBucketTable, { prefix: [nodeId] }))
        digests[bucket] = digest;
      // The state was replaced, or `digestOf` read the rows: this result may be old.
      if (this.#loading.get(nodeId) !== late || this.#byNode.has(nodeId)) return;
      for (const [bucket, digest] of late) digests[bucket] = digest;
      this.#byNode.set(nodeId, digests);
    } finally {
      if (this.#loading.get(nodeId) === late) this.#loading.delete(nodeId);
    }
  }

  /** The expected digest of a node's bucket; 0 = no replica is expected. Errors: those of the store. */
  digestOf(nodeId: number, bucket: number): number {
    let digests = this.#byNode.get(nodeId);
    if (digests === undefined) this.#byNode.set(nodeId, (digests = this.#read(nodeId)));
    return digests[bucket] ?? 0;
  }

  /** Call it with every batch of changes, in order, before readers see them. */
  note(batch: readonly KeyValueChange[]): void {
    for (const { key, value } of batch) {
      if (key[0] !== nodeBucketTable.tag) continue;
      const [nodeId, bucket] = parseTableKey(nodeBucketTable, key);
      const digests = this.#byNode.get(nodeId);
      const late = this.#loading.get(nodeId);
      if (digests === undefined && late === undefined) continue;
      const digest = value === undefined ? 0 : nodeBucketTable.value.decode(value).digest;
      late?.set(bucket, digest);
      if (digests !== undefined) digests[bucket] = digest;
    }
  }

  /** Drops everything, because the state was replaced. */
  forget(): void {
    this.#byNode.clear();
    this.#loading.clear();
  }

  #read(nodeId: number): Float64Array {
    const tables = readerOf(this.#store);
    return Float64Array.from(
      { length: inventoryBucketCount },
      (_, bucket) => tables.get(nodeBucketTable, [nodeId, bucket])?.digest ?? 0,
    );
  }
}
