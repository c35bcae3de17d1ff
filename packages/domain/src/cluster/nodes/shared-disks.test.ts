import fc from "fast-check";
import { expect, test } from "vitest";
import { shareDisks, type ReportedStorage } from "./shared-disks.ts";

function node(
  nodeId: number,
  fileSystemIds: readonly string[],
  fields: Partial<ReportedStorage> = {},
): ReportedStorage {
  const disks = fileSystemIds.map((fileSystemId) => ({ fileSystemId, freeBytes: 400 }));
  const freeBytes = 400 * disks.length;
  return { nodeId, isAlive: true, disks, freeBytes, capacityBytes: freeBytes + 100, ...fields };
}

test("free space of a shared disk is counted once, and its nodes form a group", () => {
  const shares = shareDisks([node(1, ["a"]), node(2, ["a"]), node(3, ["a"]), node(4, ["a"]), node(5, ["b"])]);
  expect(shares.get(1)).toEqual({ diskGroup: 1, freeBytes: 100, capacityBytes: 200 });
  expect(shares.get(4)).toEqual({ diskGroup: 1, freeBytes: 100, capacityBytes: 200 });
  expect(shares.get(5)).toEqual({ diskGroup: 5, freeBytes: 400, capacityBytes: 500 });
});

test("dead nodes get no share, and a node keeps all of the disks that it does not share", () => {
  const shares = shareDisks([node(1, ["a"], { isAlive: false }), node(2, ["a", "b"]), node(3, [""]), node(4, [""])]);
  expect(shares.get(1)).toEqual({ diskGroup: 1, freeBytes: 0, capacityBytes: 100 });
  expect(shares.get(2)).toEqual({ diskGroup: 1, freeBytes: 800, capacityBytes: 900 });
  expect(shares.get(3)).toEqual({ diskGroup: 3, freeBytes: 400, capacityBytes: 500 });
});

test("for any nodes: their total never exceeds that of the disks", () => {
  const someDisks = fc.uniqueArray(fc.constantFrom("a", "b", "c"), { minLength: 1 });
  const someNodes = fc.array(fc.record({ ids: someDisks, isAlive: fc.boolean() }), { minLength: 1 });
  fc.assert(
    fc.property(someNodes, (kinds) => {
      const shares = shareDisks(kinds.map(({ ids, isAlive }, index) => node(index + 1, ids, { isAlive })));
      const alive = kinds.flatMap(({ isAlive }, index) => (isAlive ? [index + 1] : []));
      const sum = alive.reduce((total, nodeId) => total + (shares.get(nodeId)?.freeBytes ?? 0), 0);
      const diskBytes = 400 * new Set(kinds.flatMap(({ ids, isAlive }) => (isAlive ? ids : []))).size;
      // Shares are rounded to whole bytes.
      expect(Math.abs(sum - diskBytes)).toBeLessThanOrEqual(3 * kinds.length);
    }),
  );
});
