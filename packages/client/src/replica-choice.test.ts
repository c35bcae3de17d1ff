import { create } from "@bufbuild/protobuf";
import { ChunkPlaceSchema } from "@holdfast/proto/master/v1/content";
import { expect, test } from "vitest";
import { ReplicaChoice } from "./replica-choice.ts";

/** Nodes 1 to 3 are on the reader's machine. */
function start() {
  const time = { nowMs: 0 };
  const clock = { monotonicMs: () => time.nowMs, wallMs: () => time.nowMs };
  const choice = new ReplicaChoice(clock, (address) => Number(address) <= 3);
  const firstOf = (chunkId: number, nodeIds: readonly number[]) => {
    const places = nodeIds.map((nodeId) => create(ChunkPlaceSchema, { nodeId, address: String(nodeId) }));
    return choice.order({ chunkId: BigInt(chunkId), places })[0]?.nodeId;
  };
  return { time, choice, firstOf };
}

test("each chunk is always read from the same local node, and chunks are spread over all local nodes", () => {
  const { firstOf } = start();
  const firsts = (nodeIds: readonly number[]) => Array.from({ length: 300 }, (_, chunkId) => firstOf(chunkId, nodeIds));
  expect(firsts([4, 1, 2, 3])).toEqual(firsts([3, 2, 4, 1]));
  const shares = Map.groupBy(firsts([4, 1, 2, 3]), (nodeId) => nodeId);
  expect([...shares.values()].map(({ length }) => length > 70)).toEqual([true, true, true]);
});

test.each(["failed", "read"] as const)("a local node is asked last for a while after it has %s slowly", (outcome) => {
  const { time, choice, firstOf } = start();
  const ongoing = choice.begin(1);
  time.nowMs += 300;
  if (outcome === "read") ongoing.firstByte();
  ongoing.end(outcome);
  expect(firstOf(7, [1, 4])).toBe(4);
  time.nowMs += 5000;
  expect(firstOf(7, [4, 1])).toBe(1);
});
