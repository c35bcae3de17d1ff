import { expect, it } from "vitest";
import { PendingMoves } from "./machine-file.ts";

const at = (...hosts: readonly string[]) => hosts.map((host, index) => ({ id: index + 1, address: `${host}:7000` }));

it("a leader that has not heard of a move yet does not undo it", () => {
  const moves = new PendingMoves(at("old-a", "old-b", "c"), at("new-a", "new-b", "c"));
  expect(moves.applyTo(at("new-a", "old-b", "c"))).toEqual(at("new-a", "new-b", "c"));
  expect(moves.applyTo(at("new-a", "old-b", "elsewhere"))).toEqual(at("new-a", "new-b", "elsewhere"));
});

it("once the leader has named another address, it is believed again", () => {
  const moves = new PendingMoves(at("old-a", "old-b"), at("new-a", "mistyped"));
  expect(moves.applyTo(at("new-a", "new-b"))).toEqual(at("new-a", "new-b"));
  expect(moves.applyTo(at("old-a", "old-b"))).toEqual(at("old-a", "old-b"));
});
