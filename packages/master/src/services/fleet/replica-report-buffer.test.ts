import { HoldfastError } from "@holdfast/base";
import { chunkTable, MemoryTables, type ChunkRow } from "@holdfast/domain/cluster";
import type { DomainEvent } from "@holdfast/domain/kernel";
import { silentLogger } from "@holdfast/observability";
import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, test } from "vitest";
import type { Submission } from "../../application/submission.ts";
import { ReplicaReportBuffer, flushReplicasMax } from "./replica-report-buffer.ts";

const chunk: ChunkRow = {
  generation: 1,
  lengthBytes: 10,
  digest: new Uint8Array(32),
  placedNodeIds: [1, 2, 3],
  confirmedNodeIds: [2],
  corruptNodeIds: [],
  holderUploadId: "",
  holderEntryId: 7,
  holderVersionId: 1,
};
const replica = (chunkId: number): { chunkId: number; generation: number; lengthBytes: number } => ({
  chunkId,
  generation: 1,
  lengthBytes: 10,
});

function bufferOf(chunkCount: number): {
  buffer: ReplicaReportBuffer;
  world: ReturnType<typeof createSimWorld>;
  batches: DomainEvent[][];
  refusals: HoldfastError[];
} {
  const world = createSimWorld(1);
  const { timers } = world.machine("m").startProcess();
  const memory = new MemoryTables();
  for (let chunkId = 1; chunkId <= chunkCount; chunkId++) memory.tables.set(chunkTable, [chunkId], chunk);
  const batches: DomainEvent[][] = [];
  const refusals: HoldfastError[] = [];
  const submit = async (submission: Submission) => {
    const refusal = refusals.shift();
    if (refusal !== undefined) throw refusal;
    const context = { atMs: 1, term: 1, actor: submission.actor, writeCopiesMin: 2, nodes: new Map() };
    const decided = submission.decide(memory.tables, context, 1);
    if (decided.ok) batches.push([...decided.value.events]);
    return { index: 1, outcome: {}, events: [] };
  };
  const buffer = new ReplicaReportBuffer({ nodeId: 1, submitter: { submit }, timers, logger: silentLogger });
  return { buffer, world, batches, refusals };
}

describe("ReplicaReportBuffer", () => {
  test("a missing replica discards earlier reports that it exists, but keeps reports of damage", async () => {
    const { buffer, world, batches } = bufferOf(4);
    buffer.note("added", replica(1));
    buffer.note("held", replica(2));
    buffer.note("listed", replica(3));
    buffer.note("added", replica(4));
    buffer.forget([1, 2, 3, 99]);
    await world.runFor(1000);
    expect(batches).toMatchObject([[{ kind: "replicaConfirmed", chunkIds: [4] }]]);
    buffer.note("corrupt", replica(1));
    buffer.forget([1]);
    await world.runFor(1000);
    expect(batches.at(-1)).toMatchObject([{ kind: "replicaLost", chunkIds: [1] }]);
  });

  test("reports are committed together after a delay, and the last report about a replica wins unless it is a listing", async () => {
    const { buffer, world, batches } = bufferOf(4);
    for (const chunkId of [1, 2, 3, 4]) buffer.note("added", replica(chunkId));
    buffer.note("corrupt", replica(3));
    buffer.note("missing", replica(4));
    await world.runFor(150);
    expect(batches).toEqual([]);
    await world.runFor(100);
    expect(batches).toEqual([
      [
        { kind: "replicaConfirmed", chunkIds: [1, 2, 4], nodeId: 1 },
        { kind: "replicaLost", chunkIds: [3], nodeId: 1, reason: "corrupt", drillId: 0 },
      ],
    ]);
  });

  test("a failed commit is retried; newer reports take precedence", async () => {
    const { buffer, world, batches, refusals } = bufferOf(2);
    refusals.push(new HoldfastError("tooBusy", "busy"));
    buffer.note("added", replica(1));
    buffer.note("added", replica(2));
    let committedCount = 0;
    buffer.whenCommitted(() => (committedCount += 1));
    await world.runFor(300);
    expect([batches.length, committedCount]).toEqual([0, 0]);
    buffer.note("corrupt", replica(2));
    await world.runFor(3000);
    const kinds = batches.flat().map((event) => event.kind);
    expect(kinds.toSorted((left, right) => left.localeCompare(right))).toEqual(["replicaConfirmed", "replicaLost"]);
    expect(committedCount).toBe(1);
  });

  test("large reports are committed in limited batches, one after another", async () => {
    const { buffer, world, batches } = bufferOf(10_000);
    for (let chunkId = 1; chunkId <= 10_000; chunkId++) buffer.note("added", replica(chunkId));
    await world.runFor(1000);
    const sizes = batches.flat().map((event) => (event.kind === "replicaConfirmed" ? event.chunkIds.length : 0));
    expect(Math.max(...sizes)).toBe(flushReplicasMax);
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(10_000);
  });

  test("nothing is committed or called back after stop", async () => {
    const { buffer, world, batches } = bufferOf(1);
    buffer.note("added", replica(1));
    buffer.whenCommitted(() => batches.push([]));
    buffer.stop();
    await world.runFor(5000);
    expect(batches).toEqual([]);
  });
});
