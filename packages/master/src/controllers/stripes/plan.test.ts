import { mebibyte, must, stripeShapeOf, sumOf, type StorageClass } from "@holdfast/base";
import { countMachines, planPlacement } from "@holdfast/domain/cluster";
import { createSimWorld } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { expect, test } from "vitest";
import type { ReplicaNode } from "../replication/replica-node.ts";
import { dead, replicaNode } from "../testing/replica-node.ts";
import { stripeGroups } from "./groups.ts";
import { planNarrowStripes, planStripes, type Candidate } from "./plan.ts";

const chunkSizeBytes = 4 * mebibyte;
const room = { capacityBytes: 2 ** 40, freeBytes: 2 ** 39 };
const full = { freeBytes: 0, reserveBytes: 64 * mebibyte };
const twoPlusOne = { dataCount: 2, parityCount: 1 };

function cluster(count: number, fields: (nodeId: number) => Partial<ReplicaNode> = () => ({})): readonly ReplicaNode[] {
  return Array.from({ length: count }, (_, at) => replicaNode(at + 1, { ...room, ...fields(at + 1) }));
}

function on(...places: readonly (readonly number[])[]): readonly Candidate[] {
  return places.map((nodeIds, at) => ({ chunkId: at + 1, lengthBytes: chunkSizeBytes, nodeIds }));
}

/** Returns the chunks of photos, documents and a few videos, on the nodes that an upload would choose. */
function uploads(nodes: readonly ReplicaNode[], replicaCount: number): readonly Candidate[] {
  const { random } = createSimWorld(1);
  const lengths: number[] = [];
  for (let number = 0; lengths.length < 1000; number++) {
    const sizeBytes =
      mebibyte * (number % 100 === 0 ? 150 : number % 3 ? 2 ** random.between(0, 3.3) : 2 ** random.between(-2, 1));
    for (let left = Math.round(sizeBytes); left >= 256 * 1024; left -= chunkSizeBytes)
      lengths.push(Math.min(left, chunkSizeBytes));
  }
  const chunkIds = lengths.map((_, at) => at + 1);
  const placed = planPlacement({ nodes, chunkIds, replicaCount, replicasMin: 2, chunkSizeBytes, avoidNodeIds: [] });
  return lengths.map((lengthBytes, at) => ({
    chunkId: at + 1,
    lengthBytes,
    nodeIds: (placed.ok && placed.value[at]) || [],
  }));
}

test.each<[StorageClass, number, number]>([
  ["parity-1", 3, 1.5],
  ["parity-1", 4, 1.5],
  ["parity-1", 8, 1.5],
  ["parity-2", 4, 2],
  ["parity-2", 5, 5 / 3],
  ["parity-2", 6, 1.5],
  ["parity-2", 7, 1.5],
  ["parity-2", 8, 1.5],
])("%s on %i machines stores realistic files in about %f times their size, evenly", (storageClass, count, ideal) => {
  const shape = must(stripeShapeOf(storageClass, count), "there are enough machines");
  const candidates = uploads(cluster(count), shape.parityCount + 1);
  const nodes = cluster(count, (id) => ({
    heldBytes: sumOf(candidates, ({ nodeIds, lengthBytes }) => (nodeIds.includes(id) ? lengthBytes : 0)),
  }));
  const stored = new Map(candidates.map(({ chunkId, nodeIds, lengthBytes }) => [chunkId, { nodeIds, lengthBytes }]));
  const lengthOf = ({ chunkId }: { readonly chunkId: number }): number => stored.get(chunkId)?.lengthBytes ?? 0;
  for (const { data, parityNodeIds } of planStripes({ candidates, nodes, shape, chunkSizeBytes })) {
    stored.set(-stored.size, { nodeIds: parityNodeIds, lengthBytes: Math.max(...data.map(lengthOf)) });
    for (const one of data) stored.set(one.chunkId, { nodeIds: [one.nodeId], lengthBytes: lengthOf(one) });
  }
  const bytesOn = nodes.map(({ nodeId }) =>
    sumOf([...stored.values()], ({ nodeIds, lengthBytes }) => (nodeIds.includes(nodeId) ? lengthBytes : 0)),
  );
  expect(sumOf(bytesOn, (bytes) => bytes) / sumOf(candidates, lengthOf)).toBeLessThan(ideal + 0.015);
  expect(Math.max(...bytesOn) / Math.min(...bytesOn)).toBeLessThan(1.2);
});

test("every member is on a live machine of its own, keeps a replica that it has, and joins only one stripe", () => {
  const anyNode = fc.record({
    machineId: fc.integer({ min: 1, max: 7 }),
    isDead: fc.boolean(),
    zone: fc.constantFrom("a", "b"),
  });
  const anyPlaces = fc.array(fc.subarray([1, 2, 3, 4, 5, 6, 7, 8, 9], { maxLength: 3 }), {
    maxLength: 30,
    size: "max",
  });
  const anyShape = fc.constantFrom(twoPlusOne, { dataCount: 3, parityCount: 2 });
  fc.assert(
    fc.property(fc.array(anyNode, { minLength: 9, maxLength: 9 }), anyPlaces, anyShape, (drawn, places, shape) => {
      const nodes = cluster(9, (id) => ({ ...drawn[id - 1], ...(id > 7 && drawn[id - 1]?.isDead && dead) }));
      const stripes = planStripes({ candidates: on(...places), nodes, shape, chunkSizeBytes });
      for (const { data, parityNodeIds } of stripes) {
        const nodeIds = [...data.map(({ nodeId }) => nodeId), ...parityNodeIds];
        const live = nodes.filter(({ nodeId, stays }) => stays && nodeIds.includes(nodeId));
        expect([data.length, countMachines(live)]).toEqual([shape.dataCount, shape.dataCount + shape.parityCount]);
        for (const { chunkId, nodeId } of data) expect(places[chunkId - 1]).toContain(nodeId);
      }
      const chunkIds = stripes.flatMap(({ data }) => data.map(({ chunkId }) => chunkId));
      expect(new Set(chunkIds).size).toBe(chunkIds.length);
    }),
  );
});

test("a full node takes parity only in exchange for replicas, and only if its reserve is large enough", () => {
  const plan = (fields: Partial<ReplicaNode>, ...places: number[][]) =>
    planStripes({ candidates: on(...places), nodes: cluster(3, () => fields), shape: twoPlusOne, chunkSizeBytes });
  expect(plan(full, [1, 2], [2, 3])).toMatchObject([{ parityNodeIds: [2] }]);
  expect(plan(full, [1, 2], [1, 2])).toEqual([]);
  expect(plan({ ...full, reserveBytes: chunkSizeBytes }, [1, 2], [2, 3])).toEqual([]);
});

test("stripes are narrower if a small machine is full or the data is on the old machines, but not for leftovers", () => {
  const widths = (nodes: readonly ReplicaNode[], candidates: readonly Candidate[]) =>
    planNarrowStripes({ candidates, nodes, storageClass: "parity-2", chunkSizeBytes }).map(({ data }) => data.length);
  const onThree = (count: number) => on(...Array.from({ length: count }, () => [1, 2, 3]));
  expect(
    widths(
      cluster(6, (id) => (id === 6 ? full : {})),
      onThree(3),
    ),
  ).toEqual([3]);
  expect(widths(cluster(6), onThree(9))).toEqual([3, 3, 3]);
  expect(widths(cluster(6), onThree(3))).toEqual([]);
});

test("the groups cover every node, alternate between zones, and are no more than the nodes", () => {
  const nodes = cluster(24, (id) => ({ machineId: Math.ceil(id / 2), zone: `zone-${Math.ceil(id / 8)}` }));
  const groups = stripeGroups(nodes, 3);
  expect([new Set(groups.flat()).size, groups.length]).toEqual([24, 24]);
  for (const group of groups) expect(new Set(group.map(({ zone }) => zone)).size).toBe(3);
  expect(stripeGroups(nodes.slice(0, 4), 3)).toEqual([]);
});
