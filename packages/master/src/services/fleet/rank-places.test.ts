import { ChunkWorld } from "@holdfast/domain/cluster";
import type { ObservedNode } from "@holdfast/domain/kernel";
import { expect, test } from "vitest";
import { createPlaceRanker } from "./rank-places.ts";

function ranked(world: ChunkWorld, changes: Readonly<Record<number, Partial<ObservedNode>>> = {}): readonly number[] {
  const nodes = new Map(
    [...world.context.nodes].map(([nodeId, node]) => [nodeId, { ...node, ...changes[nodeId] }] as const),
  );
  return createPlaceRanker(() => nodes)(world.tables, [1, 2, 3]).map((place) => place.nodeId);
}

const gray = { warning: { isGray: true, reason: "slow" } };
const heldBack = { warning: { isGray: false, reason: "went down often" } };

test("slow nodes rank after busy nodes, and before nodes that are not responding", () => {
  const world = new ChunkWorld();
  expect(ranked(world, { 1: gray, 2: { activeReadCount: 5000 }, 3: { liveness: "suspect" } })).toEqual([2, 1, 3]);
});

test("a flapping node, which gets no new replicas, is used for reads as usual", () => {
  const world = new ChunkWorld();
  expect(ranked(world, { 1: heldBack, 2: { activeReadCount: 8 }, 3: { activeReadCount: 16 } })).toEqual([1, 2, 3]);
});

test("a node that is marked as failed is included only if no other node has a replica", () => {
  const world = new ChunkWorld();
  world.fold({ kind: "nodeFailed", nodeId: 1, reason: "smoke" });
  expect(ranked(world)).not.toContain(1);
  world.fold({ kind: "nodeFailed", nodeId: 2, reason: "" }, { kind: "nodeDown", nodeId: 3, reason: "", drillId: 0 });
  expect(ranked(world)).toHaveLength(3);
});
