import { expect, it } from "vitest";
import { roomForFiles } from "./room.ts";

it.each([
  [[10, 10, 10], 3, 10],
  [[10, 10, 10, 10], 3, 13],
  [[100, 10, 10], 3, 10],
  [[100, 10, 10], 2, 20],
  [[100, 100, 10], 2, 105],
  [[5], 3, 0],
  [[], 3, 0],
  [[7, 3], 1, 10],
  [[912_577_580.3, 912_577_538.3, 912_576_254.3], 3, 912_576_254],
] as const)("nodes with %j free have room for files in %i replicas: %i", (free, replicaCount, room) => {
  expect(roomForFiles(free, replicaCount)).toBe(room);
});
