import { expect, test } from "vitest";
import { classifySets } from "../replication/classify-sets.ts";
import { CopyMemory } from "../replication/memory.ts";
import { dead, replicaNode as node } from "../testing/replica-node.ts";
import { countedSet } from "../testing/stripe-sets.ts";
import { measureRepair, timeRepair } from "./measure.ts";
import { RepairProgress } from "./progress.ts";

test("repair has no remaining time while it waits for its delay, even if it has just copied urgent chunks", () => {
  const nodes = [node(1), node(2), node(3, dead)];
  const classes = classifySets([countedSet({ nodeIds: [1, 2, 3] })], { nodes, replication: 3 });
  const memory = new CopyMemory(() => 0);
  memory.noteSent({ chunkId: 1, targetId: 1, sourceId: 2, lengthBytes: 4000, purpose: "repair" }, 0);
  memory.review(() => "confirmed", { nowMs: 1000, giveUpAfterMs: 60_000 });
  const measure = (dueInMs: number) =>
    measureRepair(
      { classes, memory, nodes, nowMs: 1000, cluster: { replication: 3 } },
      { dueInMs, stoppedReason: undefined, doneBytes: 4000, bytesPerSecondMax: 9000, pace: { shareOf: () => 1 } },
    );
  expect(measure(0).remainingMs).toBeGreaterThan(0);
  expect(measure(600_000)).toMatchObject({ remainingMs: 0, limit: expect.stringContaining("starts in 10 minutes") });
});

test("the result of a repair excludes its delay, and outlasts a shortage that needs no copies", () => {
  const idle = new RepairProgress().get();
  let numbers = idle;
  const step = (atMs: number, leftBytes: number, activeChunks: number, doneBytes: number) =>
    (numbers = timeRepair(numbers, { ...idle, leftBytes, activeChunks }, { doneBytes, atMs }));
  step(1000, 400, 0, 0);
  expect(step(6000, 300, 2, 100)).toMatchObject({ beganAtMs: 1000, lastResult: undefined });
  const lastResult = { doneBytes: 400, durationMs: 9000, beganAtMs: 1000, endedAtMs: 15_000 };
  expect(step(15_000, 0, 0, 400)).toEqual({ ...idle, lastResult });
  step(20_000, 50, 0, 0);
  expect(step(21_000, 0, 0, 0)).toEqual({ ...idle, lastResult });
});
