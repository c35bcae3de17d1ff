import { addDigests, replicaDigest } from "@holdfast/base";
import { type HeldReplica } from "@holdfast/domain/cluster";

/** The state of a bucket when its digest was last compared. */
export interface BucketState {
  readonly nodeDigest: number;
  readonly expectedDigest: number;
  /**
   * The digest of the replicas that the node has but the leader ignores, because they are uncommitted, unknown or
   * damaged.
   */
  readonly extraDigest: number;
  /** The number of consecutive comparisons in which the digests differed. */
  readonly unsettledCount: number;
}

/** A bucket's digest as the node reported it, and the digest that the leader expects. */
export interface BucketComparison {
  readonly bucket: number;
  readonly nodeDigest: number;
  readonly expectedDigest: number;
}

/**
 * If a bucket's digests differ this many times in a row, the node must list the bucket even if it is still changing.
 */
const unsettledCountMax = 6;

/**
 * Decides which buckets the node must list, and returns the new state of each bucket. A bucket whose digests differ is
 * listed in three cases: at a stream's first comparison, when neither digest has changed since the previous comparison,
 * or after `unsettledCountMax` differences in a row. Listing a bucket after every difference would be wasteful, because
 * brief differences are common while files are being written.
 */
export function planBucketChecks(
  states: ReadonlyMap<number, BucketState>,
  comparisons: readonly BucketComparison[],
): { readonly toList: readonly number[]; readonly states: ReadonlyMap<number, BucketState> } {
  // The map is only copied when a bucket has changed. Most reports change nothing, and there may be a thousand nodes.
  let next: Map<number, BucketState> | undefined;
  const toList: number[] = [];
  for (const { bucket, nodeDigest, expectedDigest } of comparisons) {
    const before = states.get(bucket);
    const extraDigest = before?.extraDigest ?? 0;
    const isSame = nodeDigest === addDigests(expectedDigest, extraDigest) || nodeDigest === expectedDigest;
    const isResting =
      before === undefined || (before.nodeDigest === nodeDigest && before.expectedDigest === expectedDigest);
    const unsettledCount = isSame ? 0 : (before?.unsettledCount ?? 0) + 1;
    if (!isSame && (isResting || unsettledCount >= unsettledCountMax)) toList.push(bucket);
    if (isResting && before?.unsettledCount === unsettledCount) continue;
    next ??= new Map(states);
    next.set(bucket, { nodeDigest, expectedDigest, extraDigest, unsettledCount });
  }
  return { toList, states: next ?? states };
}

/** Adds the digests of replicas to a bucket's digest. */
export function digestWith(digest: number, replicas: readonly HeldReplica[]): number {
  return replicas.reduce((sum, replica) => addDigests(sum, replicaDigest(replica)), digest);
}

/**
 * Compares a part of a listing with the expected replicas. A `mismatched` replica has a different length or generation,
 * so the expected one is still missing. Unexpected replicas are returned unchecked, because `decideReplicaReport` checks
 * whether their chunks exist.
 */
export function reconcileBucket(
  expected: ReadonlyMap<number, { readonly generation: number; readonly lengthBytes: number }>,
  listed: readonly HeldReplica[],
): Record<"present" | "mismatched" | "unexpected", readonly HeldReplica[]> {
  const groups = Object.groupBy(listed, ({ chunkId, generation, lengthBytes }) => {
    const row = expected.get(chunkId);
    if (row === undefined) return "unexpected";
    return row.generation === generation && row.lengthBytes === lengthBytes ? "present" : "mismatched";
  });
  return { present: [], mismatched: [], unexpected: [], ...groups };
}

/**
 * The largest gap between two buckets that are read in the same range scan. A second scan would cost more than reading
 * the few chunks in the gap.
 */
const bucketGapMax = 16;

/** Returns ranges that together contain all of the given buckets, in ascending order. */
export function bucketRuns(buckets: readonly number[]): readonly { readonly first: number; readonly last: number }[] {
  const runs: { readonly first: number; last: number }[] = [];
  for (const bucket of buckets.toSorted((left, right) => left - right)) {
    const run = runs.at(-1);
    if (run !== undefined && bucket - run.last <= bucketGapMax) run.last = bucket;
    else runs.push({ first: bucket, last: bucket });
  }
  return runs;
}
