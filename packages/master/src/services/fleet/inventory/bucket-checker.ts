import {
  chunkTable,
  copySetChunkTable,
  copySetsOfNode,
  type CopySetChunkRow,
  type HeldReplica,
} from "@holdfast/domain/cluster";
import { readerOf } from "@holdfast/domain/store";
import type { KeyValueStore, Semaphore } from "@holdfast/runtime";
import type { NodeDigests } from "../../../indexes/node-digests.ts";
import { tableRange } from "../../../indexes/table-range.ts";
import { bucketRuns, planBucketChecks, reconcileBucket, stateAfterListing, type BucketState } from "./plan.ts";

/** The maximum number of buckets in one request to a node. */
const listedBucketsMax = 16;

export interface BucketCheckerOptions {
  readonly nodeId: number;
  readonly store: KeyValueStore;
  readonly digests: NodeDigests;
  /** A lock that all checkers share, so that the leader reads the expected replicas of only one node at a time. */
  readonly listingLock: Semaphore;
  /** Asks the node to list these buckets. */
  readonly requestListing: (buckets: readonly number[]) => void;
  /** Called after each comparison, once every bucket has matched at least once. */
  readonly onMatched: () => void;
  /** Receives the differences that a listing revealed, and must call `whenCommitted` once they have been committed. */
  readonly note: (
    found: { readonly unexpected: readonly HeldReplica[]; readonly missingChunkIds: readonly number[] },
    whenCommitted: () => void,
  ) => void;
}

/**
 * Compares a node's inventory, bucket by bucket, with the replicas that the log records for that node. Each stream has
 * its own checker.
 */
export class BucketChecker {
  readonly #options: BucketCheckerOptions;
  #states: ReadonlyMap<number, BucketState> = new Map();
  /** The buckets whose digests differ, and that the node has not been asked to list yet. */
  readonly #waiting = new Set<number>();
  /** The buckets that have been requested, each with the replicas that were expected at the time of the request. */
  readonly #asked = new Map<number, ReadonlyMap<number, CopySetChunkRow>>();
  #isAsking = false;
  /**
   * The buckets whose digest has not yet matched the expected digest. Undefined until the node sends its first digests.
   */
  #unmatched: readonly number[] | undefined;

  constructor(options: BucketCheckerOptions) {
    this.#options = options;
  }

  /**
   * Compares the digests in a report with the expected digests. `nodeDigests` has one element for each bucket, in
   * order.
   */
  async compare(nodeDigests: readonly number[]): Promise<void> {
    const { nodeId, digests } = this.#options;
    await digests.ready(nodeId);
    const comparisons = nodeDigests.map((nodeDigest, bucket) => ({
      bucket,
      nodeDigest,
      expectedDigest: this.#expectedDigest(bucket),
    }));
    const plan = planBucketChecks(this.#states, comparisons);
    this.#states = plan.states;
    this.#unmatched = (this.#unmatched ?? plan.toList).filter(
      (bucket) => plan.states.get(bucket)?.unsettledCount !== 0,
    );
    if (this.#unmatched.length === 0) this.#options.onMatched();
    for (const bucket of plan.toList) if (!this.#asked.has(bucket)) this.#waiting.add(bucket);
    await this.#askNext();
  }

  /** Processes the node's listing of a bucket. Ignores the listing if this stream did not request it. */
  async take(bucket: number, replicas: readonly HeldReplica[]): Promise<void> {
    const expected = this.#asked.get(bucket);
    if (expected === undefined) return;
    this.#asked.delete(bucket);
    this.#options.note(reconcileBucket(expected, replicas), () => {
      const state = stateAfterListing(replicas, (replica) => this.#counts(replica), this.#expectedDigest(bucket));
      this.#states = new Map(this.#states).set(bucket, state);
    });
    await this.#askNext();
  }

  /** Requests the next buckets, unless a requested listing is still outstanding. */
  async #askNext(): Promise<void> {
    if (this.#isAsking || this.#asked.size > 0 || this.#waiting.size === 0) return;
    this.#isAsking = true;
    try {
      const buckets = [...this.#waiting].slice(0, listedBucketsMax);
      const expected = await this.#options.listingLock.run(() => this.#expectedIn(buckets));
      for (const bucket of buckets) {
        this.#waiting.delete(bucket);
        this.#asked.set(bucket, expected.get(bucket) ?? new Map());
      }
      this.#options.requestListing(buckets);
    } finally {
      this.#isAsking = false;
    }
  }

  /** Whether a listed replica is part of the expected inventory. */
  #counts(replica: HeldReplica): boolean {
    const row = readerOf(this.#options.store).get(chunkTable, [replica.chunkId]);
    if (row === undefined || row.generation !== replica.generation || row.lengthBytes !== replica.lengthBytes)
      return false;
    return row.confirmedNodeIds.includes(this.#options.nodeId);
  }

  #expectedDigest(bucket: number): number {
    const { nodeId, digests } = this.#options;
    return digests.digestOf(nodeId, bucket);
  }

  async #expectedIn(buckets: readonly number[]): Promise<ReadonlyMap<number, ReadonlyMap<number, CopySetChunkRow>>> {
    const { store, nodeId } = this.#options;
    const keys = copySetsOfNode(readerOf(store), nodeId).map((set) => set.key);
    const expected = new Map(buckets.map((bucket) => [bucket, new Map<number, CopySetChunkRow>()]));
    for (const key of keys) {
      for (const { first, last } of bucketRuns(buckets)) {
        const range = { prefix: [key, first], through: [key, last] } as const;
        for await (const [[, bucket, chunkId], row] of tableRange(store, copySetChunkTable, range))
          expected.get(bucket)?.set(chunkId, row);
      }
    }
    return expected;
  }
}
