import { expect, it } from "vitest";
import { PendingMoves } from "./pending-moves.ts";

const at = (...hosts: readonly string[]) => hosts.map((host, index) => ({ id: index + 1, address: `${host}:7000` }));

it("keeps a moved address while the leader still announces the old address", () => {
  const moves = new PendingMoves(at("old-a", "old-b", "c"), at("new-a", "new-b", "c"));
  expect(moves.applyTo(at("new-a", "old-b", "c"))).toEqual(at("new-a", "new-b", "c"));
  expect(moves.applyTo(at("new-a", "old-b", "elsewhere"))).toEqual(at("new-a", "new-b", "elsewhere"));
});

it("accepts the leader's address again once the leader has announced a different one", () => {
  const moves = new PendingMoves(at("old-a", "old-b"), at("new-a", "mistyped"));
  expect(moves.applyTo(at("new-a", "new-b"))).toEqual(at("new-a", "new-b"));
  expect(moves.applyTo(at("old-a", "old-b"))).toEqual(at("old-a", "old-b"));
});
