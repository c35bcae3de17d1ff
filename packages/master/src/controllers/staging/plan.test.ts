import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { expect, it } from "vitest";
import { allowsStaging, largestStagedBytes, type StagingView } from "./plan.ts";

function allows(change: Partial<StagingView>): boolean {
  const world = new DomainWorld();
  const fit = { ...world.context, voterCount: 3, logBytes: 0 };
  return allowsStaging(world.tables, { ...fit, ...change });
}

function withFirstNode(change: object): Partial<StagingView> {
  const { nodes } = new DomainWorld().context;
  return { nodes: new Map([...nodes].map(([id, node]) => [id, id === 1 ? { ...node, ...change } : node])) };
}

it("allows staging only if it is as durable as a chunk and enough nodes can store the pack", () => {
  expect(allows({})).toBe(true);
  expect(allows({ voterCount: 1, writeCopiesMin: 1 })).toBe(false);
  expect(allows({ writeCopiesMin: 3 })).toBe(false);
  expect(allows({ logBytes: 2 ** 31 })).toBe(false);
  expect(allows(withFirstNode({ liveness: "suspect" }))).toBe(false);
  expect(allows(withFirstNode({ diskState: "full" }))).toBe(false);
});

it("stages only tiny files while packs fail or the backlog is large, and then nothing", () => {
  const sizes = (isOpen: boolean) =>
    [1023, 1024, 8191, 8192].map((stagedCount) => largestStagedBytes({ isOpen, stagedCount }));
  expect(sizes(true)).toEqual([32_768, 4096, 4096, 0]);
  expect(sizes(false)).toEqual([4096, 4096, 4096, 0]);
});
