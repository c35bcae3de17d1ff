import { AgreedRest, neverRests } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { LatencyMeter } from "../measure/latency-meter.ts";
import { ChunkPaths } from "../store/chunk-paths.ts";
import { openStoreInWorld } from "../testing/store-in-world.ts";
import { DeltaLog } from "./delta-log.ts";
import { ReportStream, type ReportStreamOptions } from "./report-stream.ts";

test("a large bucket is listed in parts, without the replicas that were removed in the meantime", async () => {
  const world = createSimWorld(1);
  const { data } = world.machine("node").disk;
  const unlisted = new Set(Array.from({ length: 2050 }, (_, number) => 5 + number * 2 ** 24));
  data.makeDirectory("/data/chunks/00/00");
  for (const chunkId of unlisted) data.create(new ChunkPaths("/data").file({ chunkId, generation: 1, lengthBytes: 9 }));
  const {
    store,
    process: { clock, timers },
  } = await openStoreInWorld(world);
  const stream = new ReportStream({
    clock,
    timers,
    rest: new AgreedRest(clock, neverRests),
    store,
    identity: { info: {} },
    term: { term: 1 },
    deltas: new DeltaLog(),
    drills: { runningIds: [] },
    meter: new LatencyMeter(clock),
    replicator: { fetches: () => [] },
    scrubber: { progress: () => ({ periodMs: 0, oldestVerifiedAtMs: 0, requestedAtMs: 0 }) },
    intervals: { changeDelayMs: 100 },
    nextSequence: () => 1,
  } as unknown as ReportStreamOptions);
  stream.list([5]);
  await world.runFor(1000);
  expect(stream.requests.length).toBe(1);
  const reports = stream.requests[Symbol.asyncIterator]();
  const readPart = async () => {
    const next = await world.settle(reports.next(), 1000);
    const part = next.done === true ? undefined : next.value.listed[0];
    for (const { chunkId } of part?.chunks ?? []) unlisted.delete(Number(chunkId));
    return [part?.chunks.length, part?.hasMore];
  };
  expect(await readPart()).toEqual([2000, true]);
  const [chunkId = 0] = unlisted;
  store.removeFromInventory({ chunkId, generation: 1 });
  expect(await readPart()).toEqual([49, false]);
  expect([...unlisted]).toEqual([chunkId]);
});
