import fc from "fast-check";
import { expect, test } from "vitest";
import { copySetKey, parseCopySetKey, type CopySet } from "./copy-set.ts";
import { countSpread, failuresLeft, isFullyProtected, replicasWanted } from "./protection.ts";

const nodeIds = [1, 2, 3, 4, 5, 6, 7];
const anyNodes = fc.subarray(nodeIds, { maxLength: 3 });
const anyMembership = fc.record({
  parityCount: fc.constantFrom(1, 2),
  isDissolving: fc.boolean(),
  isFileData: fc.boolean(),
  others: fc.array(anyNodes, { minLength: 2, maxLength: 5 }),
});
const anySet: fc.Arbitrary<CopySet> = fc.record({
  nodeIds: anyNodes,
  storageClass: fc.constantFrom(undefined, "replicas-2" as const, "parity-2" as const),
  stripe: fc.option(anyMembership, { nil: undefined }),
});
const subsets = Array.from({ length: 2 ** nodeIds.length }, (_, bits) =>
  nodeIds.filter((id) => (2 * bits) & (1 << id)),
);

function isReadable({ nodeIds: own, stripe }: CopySet, failedIds: readonly number[]): boolean {
  const isLost = (member: readonly number[]): boolean => member.every((nodeId) => failedIds.includes(nodeId));
  return !isLost(own) || (stripe !== undefined && stripe.others.filter(isLost).length < stripe.parityCount);
}

test("the failures that are left equal the result of trying every combination of failures", () => {
  fc.assert(
    fc.property(anySet, anyNodes, (set, downIds) => {
      const fatal = subsets.filter((failedIds) => !isReadable(set, [...failedIds, ...downIds]));
      const expected = Math.min(...fatal.map(({ length }) => length)) - 1;
      expect(failuresLeft(set, (nodeId) => !downIds.includes(nodeId))).toBe(expected);
    }),
  );
});

test("a fully protected member survives the loss of as many machines as its stripe has parity chunks", () => {
  const machineOf = (nodeId: number): string => `${Math.min(nodeId, 6)}`;
  const reliance = { replication: 3, isReliable: () => true, machineOf };
  fc.assert(
    fc.property(anyNodes, anyMembership, (own, stripe) => {
      const set = { nodeIds: own, stripe };
      if (!isFullyProtected(set, reliance)) return;
      for (const failedIds of subsets)
        if (new Set(failedIds.map(machineOf)).size <= stripe.parityCount) expect(isReadable(set, failedIds)).toBe(true);
    }),
    { numRuns: 300 },
  );
});

test("a member gives up its first machine if another member has no other", () => {
  expect(countSpread([[1, 2], [1], [3]], String)).toBe(3);
  expect(countSpread([[1, 2], [1], [2]], String)).toBe(2);
});

test("only the chunks of files get their replicas back, and those must be on different machines", () => {
  const stripe = { parityCount: 1, isDissolving: true, isFileData: true, others: [[3], [4]] };
  const wantedWith = (change: object) => replicasWanted({ nodeIds: [1], stripe: { ...stripe, ...change } }, 3);
  expect([{}, { isFileData: false }, { isDissolving: false }].map(wantedWith)).toEqual([3, 1, 1]);
  const reliance = { replication: 2, isReliable: () => true, machineOf: (id: number) => `${Math.max(id, 2)}` };
  expect(isFullyProtected({ nodeIds: [1, 2], stripe }, reliance)).toBe(false);
  expect(isFullyProtected({ nodeIds: [1, 5], stripe }, reliance)).toBe(true);
});

test("a key describes its set completely, and does not depend on the order of the other members", () => {
  fc.assert(
    fc.property(anySet, (set) => {
      const others = set.stripe?.others.toSorted((one, other) => (one.join() < other.join() ? -1 : 1)) ?? [];
      const sorted = { ...set, stripe: set.stripe && { ...set.stripe, others } };
      expect(parseCopySetKey(copySetKey(set))).toEqual(sorted);
    }),
  );
});
