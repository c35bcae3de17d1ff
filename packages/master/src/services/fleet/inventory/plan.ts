import type { HeldReplica } from "../../../domain/cluster/chunks/decide-replicas.ts";
import { addDigests, replicaDigest } from "../../../domain/cluster/chunks/inventory-digest.ts";

/** The state of a bucket at its last digest. */
export interface BucketState {
  readonly nodeDigest: number;
  readonly expectedDigest: number;
  /** Digest of additional replicas on the node that are left alone: uncommitted writes, unknown and damaged replicas. */
  readonly extraDigest: number;
  /** Number of consecutive digests that differed while one side was changing. */
  readonly unsettledCount: number;
}

/** The digest of a bucket as the node reported it, and the expected one. */
export interface BucketComparison {
  readonly bucket: number;
  readonly nodeDigest: number;
  readonly expectedDigest: number;
}

/** A bucket that has differed this many times in a row is listed, even if it is still changing. */
const unsettledCountMax = 6;

/**
 * Decides which buckets to list, and returns their next states. A differing bucket is listed at the first digest of a
 * stream, when neither side has changed since the last digest, or when it has differed for long. While files are
 * written, buckets differ for a moment all the time, and listing them all would be wasteful.
 */
export function planBucketChecks(
  states: ReadonlyMap<number, BucketState>,
  comparisons: readonly BucketComparison[],
): { readonly toList: readonly number[]; readonly states: ReadonlyMap<number, BucketState> } {
  // Most buckets are unchanged in most reports, so the map is copied only when needed: there are a thousand nodes.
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

/**
 * The state of a bucket after its listing was processed. Listed replicas that still don't count are left alone from now
 * on. An expected replica that was not listed is not compensated, so the bucket will be listed again.
 */
export function stateAfterListing(
  listed: readonly HeldReplica[],
  counts: (replica: HeldReplica) => boolean,
  expectedDigest: number,
): BucketState {
  let nodeDigest = 0;
  let extraDigest = 0;
  for (const replica of listed) {
    const digest = replicaDigest(replica);
    nodeDigest = addDigests(nodeDigest, digest);
    if (!counts(replica)) extraDigest = addDigests(extraDigest, digest);
  }
  return { nodeDigest, expectedDigest, extraDigest, unsettledCount: 0 };
}

/**
 * Compares a listing with the replicas that were expected before the node was asked. Expected replicas that are not listed,
 * or have another length or generation, are missing. Unexpected replicas are returned as they are; the decision checks
 * whether their chunks exist.
 */
export function reconcileBucket(
  expected: ReadonlyMap<number, { readonly generation: number; readonly lengthBytes: number }>,
  listed: readonly HeldReplica[],
): { readonly unexpected: readonly HeldReplica[]; readonly missingChunkIds: readonly number[] } {
  const present = new Set<number>();
  const unexpected: HeldReplica[] = [];
  for (const replica of listed) {
    const row = expected.get(replica.chunkId);
    if (row === undefined) unexpected.push(replica);
    else if (row.generation === replica.generation && row.lengthBytes === replica.lengthBytes)
      present.add(replica.chunkId);
  }
  const missingChunkIds = [...expected.keys()].filter((chunkId) => !present.has(chunkId));
  return { unexpected, missingChunkIds };
}

/** Buckets this close to each other are read with one range, because a range costs more than the few chunks between. */
const bucketGapMax = 16;

/** Ranges that contain all of these buckets, in ascending order. */
export function bucketRuns(buckets: readonly number[]): readonly { readonly first: number; readonly last: number }[] {
  const runs: { readonly first: number; last: number }[] = [];
  for (const bucket of buckets.toSorted((left, right) => left - right)) {
    const run = runs.at(-1);
    if (run !== undefined && bucket - run.last <= bucketGapMax) run.last = bucket;
    else runs.push({ first: bucket, last: bucket });
  }
  return runs;
}
