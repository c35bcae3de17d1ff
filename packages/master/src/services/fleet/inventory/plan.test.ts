import { addDigests, replicaDigest } from "@holdfast/base";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { bucketRuns, digestWith, planBucketChecks, reconcileBucket, type BucketState } from "./plan.ts";

const none: ReadonlyMap<number, BucketState> = new Map();
const replica = (chunkId: number, lengthBytes = 10): { chunkId: number; generation: number; lengthBytes: number } => ({
  chunkId,
  generation: 1,
  lengthBytes,
});
const compare = (
  nodeDigest: number,
  expectedDigest: number,
): { bucket: number; nodeDigest: number; expectedDigest: number }[] => [{ bucket: 3, nodeDigest, expectedDigest }];

describe("planBucketChecks", () => {
  test("a bucket whose first digest differs is listed immediately", () => {
    expect(planBucketChecks(none, compare(5, 5)).toList).toEqual([]);
    expect(planBucketChecks(none, compare(5, 6)).toList).toEqual([3]);
  });

  test("returns the same state object unless something changed", () => {
    const { states } = planBucketChecks(none, compare(5, 5));
    expect(planBucketChecks(states, compare(5, 5)).states).toBe(states);
    const differing = planBucketChecks(states, compare(6, 5)).states;
    expect(differing.get(3)).toMatchObject({ nodeDigest: 6, unsettledCount: 1 });
    expect(planBucketChecks(differing, compare(6, 5)).states.get(3)).toMatchObject({ unsettledCount: 2 });
  });

  test("a bucket that differs during writes is listed when it stops changing, or after several comparisons", () => {
    let states = planBucketChecks(none, compare(1, 1)).states;
    for (let step = 2; step <= 6; step++) {
      const plan = planBucketChecks(states, compare(step + 1, step));
      expect(plan.toList).toEqual([]);
      states = plan.states;
    }
    expect(planBucketChecks(states, compare(7, 6)).toList).toEqual([3]);
    expect(planBucketChecks(states, compare(8, 7)).toList).toEqual([3]);
    expect(planBucketChecks(states, compare(7, 7)).toList).toEqual([]);
  });

  test("ignored extra replicas cause no additional listing until something changes", () => {
    const expectedDigest = replicaDigest(replica(1));
    const nodeDigest = addDigests(expectedDigest, replicaDigest(replica(257)));
    const states = new Map([
      [3, { nodeDigest, expectedDigest, extraDigest: digestWith(0, [replica(257)]), unsettledCount: 0 }],
    ]);
    expect(planBucketChecks(states, compare(nodeDigest, expectedDigest)).toList).toEqual([]);
    expect(planBucketChecks(states, compare(expectedDigest, expectedDigest)).toList).toEqual([]);
    const other = planBucketChecks(states, compare(nodeDigest + 1, expectedDigest));
    expect(planBucketChecks(other.states, compare(nodeDigest + 1, expectedDigest)).toList).toEqual([3]);
  });

  test("a missing expected replica causes another listing, even if the node has extra replicas", () => {
    const expectedDigest = addDigests(replicaDigest(replica(1)), replicaDigest(replica(257)));
    const nodeDigest = addDigests(replicaDigest(replica(1)), replicaDigest(replica(513)));
    const states = new Map([
      [3, { nodeDigest, expectedDigest, extraDigest: digestWith(0, [replica(513)]), unsettledCount: 0 }],
    ]);
    expect(planBucketChecks(states, compare(nodeDigest, expectedDigest)).toList).toEqual([3]);
  });
});

describe("reconcileBucket", () => {
  test("for any two sets, returns exactly their differences", () => {
    const ids = fc.uniqueArray(fc.nat(200));
    fc.assert(
      fc.property(ids, ids, (expectedIds, listedIds) => {
        const expected = new Map(expectedIds.map((chunkId) => [chunkId, { generation: 1, lengthBytes: 10 }]));
        const { unexpected, present } = reconcileBucket(
          expected,
          listedIds.map((chunkId) => replica(chunkId)),
        );
        expect(new Set(present.map((one) => one.chunkId))).toEqual(
          new Set(expectedIds.filter((id) => listedIds.includes(id))),
        );
        expect(new Set(unexpected.map((one) => one.chunkId))).toEqual(
          new Set(listedIds.filter((id) => !expectedIds.includes(id))),
        );
      }),
    );
  });

  test("a replica with a wrong length counts as missing", () => {
    const expected = new Map([[1, { generation: 1, lengthBytes: 10 }]]);
    expect(reconcileBucket(expected, [replica(1, 9)])).toEqual({
      unexpected: [],
      present: [],
      mismatched: [replica(1, 9)],
    });
  });
});

describe("bucketRuns", () => {
  test("every requested bucket is in a run; runs are separate, and begin and end with a requested bucket", () => {
    const some = fc.uniqueArray(fc.integer({ min: 0, max: 255 }), { maxLength: 16 });
    fc.assert(
      fc.property(some, (buckets) => {
        const runs = bucketRuns(buckets);
        for (const bucket of buckets)
          expect(runs.filter(({ first, last }) => first <= bucket && bucket <= last)).toHaveLength(1);
        for (const { first, last } of runs) expect(buckets).toEqual(expect.arrayContaining([first, last]));
        for (const [at, { first }] of runs.entries())
          if (at > 0) expect(first - (runs[at - 1]?.last ?? 0)).toBeGreaterThan(16);
      }),
    );
    expect(bucketRuns([9, 8, 40, 7])).toEqual([
      { first: 7, last: 9 },
      { first: 40, last: 40 },
    ]);
  });
});
