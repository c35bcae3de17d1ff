import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { expect, it } from "vitest";
import { allowsStaging, type StagingView } from "./plan.ts";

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
  expect(allows({ logBytes: 2 ** 30 })).toBe(false);
  expect(allows(withFirstNode({ liveness: "suspect" }))).toBe(false);
  expect(allows(withFirstNode({ diskState: "full" }))).toBe(false);
});
