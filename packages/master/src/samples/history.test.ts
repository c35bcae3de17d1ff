import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { silentLogger } from "@holdfast/observability";
import { HistorySampleSchema, type HistorySample } from "@holdfast/proto/fleet/v1/fleet";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { neverRests, replaceFile, type RestState } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, test } from "vitest";
import { HistoryFile } from "./history-file.ts";
import { History } from "./history.ts";
import { nodeSamplesMax, resolutions, SampleStore } from "./sample-store.ts";

type Fields = Omit<MessageInitShape<typeof HistorySampleSchema>, "$typeName">;

/** The sample that ends at this multiple of five seconds. */
function sample(step: number, fields: Fields = {}): HistorySample {
  const atMs = BigInt(step * 5000);
  return create(HistorySampleSchema, { fromMs: atMs - 5000n, atMs, countedAtMs: atMs, ...fields });
}

function storeOf(steps: readonly number[], fieldsOf: (step: number) => Fields = () => ({})): SampleStore {
  const store = new SampleStore();
  for (const step of steps) store.add(sample(step, fieldsOf(step)));
  return store;
}

const stepsOf = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index);
const seconds = (store: SampleStore, intervalMs: number) =>
  store.samples(intervalMs).map(({ fromMs, atMs }) => `${fromMs / 1000n}-${atMs / 1000n}`);

describe("a merged sample", () => {
  test("has average rates, the sum of failures, the worst latency with its node, and the worst counts", () => {
    const store = storeOf(stepsOf(1, 6), (step) => ({
      readBytesPerSecond: step === 1 ? 600n : 0n,
      failedRequests: 2n,
      chunksUnder: step === 3 ? 40n : 0n,
      latencyTenthMs: step === 6 ? undefined : { median: 10, worst: step === 2 ? 900 : 20, worstNode: `node-${step}` },
    }));
    expect(store.samples(30_000)).toMatchObject([
      {
        readBytesPerSecond: 100n,
        failedRequests: 12n,
        chunksUnder: 40n,
        countedAtMs: 15_000n,
        latencyTenthMs: { median: 10, worst: 900, worstNode: "node-2" },
      },
    ]);
  });

  test("keeps the peak of chunks at risk although more chunks were unreadable at another time", () => {
    const counts = [
      { chunksMissing: 1n, chunksUnder: 200n },
      { chunksMissing: 2n, chunksHealthy: 199n },
    ];
    const store = storeOf([1, 2], (step) => counts[step - 1] ?? {});
    expect(store.samples(30_000)).toMatchObject([{ chunksMissing: 2n, chunksUnder: 199n, chunksHealthy: 0n }]);
  });

  test("ends at a gap and at a change of leader", () => {
    const store = storeOf([1, 2, 5, 6, 7, 8], (step) => ({ term: step < 7 ? 1n : 2n }));
    expect(seconds(store, 600_000)).toEqual(["0-10", "20-30", "30-40"]);
  });

  test("spans leader changes if they are so frequent that the history would exceed its limit", () => {
    const store = storeOf(stepsOf(1, 800), (step) => ({ term: BigInt(step) }));
    expect(resolutions.map(({ intervalMs }) => store.samples(intervalMs).length)).toEqual([
      360, 240, 360, 288, 336, 360,
    ]);
    expect(store.samples(600_000)[0]?.fromMs).toBe(0n);
  });
});

test("in a cluster of 1,000 nodes, older samples keep only the troubled nodes", () => {
  const nodes = stepsOf(1, 1000).map((nodeId) => ({
    nodeId,
    intent: Intent.ACTIVE,
    liveness: nodeId === 7 ? Liveness.DEAD : Liveness.LIVE,
  }));
  const samples = storeOf(stepsOf(1, 14), () => ({ nodes, nodesTotal: 1000, hasAllNodes: true })).samples(5000);
  expect(samples.filter(({ hasAllNodes }) => hasAllNodes)).toHaveLength(nodeSamplesMax / 1000);
  expect(samples[0]?.nodes).toMatchObject([{ nodeId: 7 }]);
});

test("another master's samples fill the gaps, and those of a clock that was ahead are dropped", () => {
  const store = storeOf([1, 2, 17, 18]);
  store.fill(30_000, storeOf(stepsOf(1, 17)).samples(30_000));
  expect(seconds(store, 30_000)).toEqual(["0-30", "30-60", "60-85", "85-90"]);
  expect([store.dropAfter(90_000), store.dropAfter(60_000)]).toEqual([false, true]);
  expect(seconds(store, 30_000)).toEqual(["0-30", "30-60"]);
});

test("a clock that jumps a year ahead and is corrected loses no history", () => {
  const store = storeOf([1, 2, 6_400_000]);
  expect(store.recordedMsAfter(5000)).toBe(10_000);
  store.dropAfter(60_000);
  expect(resolutions.map(({ intervalMs }) => store.samples(intervalMs).at(-1)?.atMs)).toEqual(Array(6).fill(10_000n));
});

/** Returns the history of a leader whose cluster is always healthy when it is sampled. */
function leaderHistory(rest: RestState = neverRests) {
  const world = createSimWorld(1);
  const { clock, ...ports } = world.machine("master").startProcess();
  const history = new History({
    ...ports,
    network: {
      client: () => expect.unreachable(),
      listen: () => expect.unreachable(),
      probe: async () => "",
      close: async () => undefined,
    },
    logger: silentLogger,
    data: "/data",
    clock: { monotonicMs: () => clock.monotonicMs(), wallMs: () => clock.monotonicMs() },
    leadership: { isReady: () => true, term: () => 1, leaderAddress: () => "" },
    peers: () => [],
    isDiskLow: () => true,
    rest,
    appliedIndex: () => 0,
    sample: async () => sample(1),
  });
  const pass = (durationMs: number) =>
    world.settle(new Promise<void>((resolve) => void ports.timers.after(durationMs, resolve)), 2 * durationMs);
  return { world, history, pass };
}

test("a peak between two samples reaches every resolution, and is not extended over a rest", async () => {
  const { world, history, pass } = leaderHistory(
    Object.create(neverRests, { isResting: { value: true } }) as RestState,
  );
  await pass(10_000);
  for (const chunksUnder of [202n, 90n]) history.noteCounts(sample(0, { chunksUnder }));
  await world.settle(history.start(), 1000);
  await pass(200_000);
  const atRisk = (intervalMs: number) =>
    history.store.samples(intervalMs).filter(({ chunksUnder }) => chunksUnder > 0n);
  expect(resolutions.map(({ intervalMs }) => atRisk(intervalMs)[0]?.chunksUnder)).toEqual(Array(6).fill(202n));
  expect(atRisk(5000).map(({ fromMs, atMs }) => atMs - fromMs)).toEqual([5000n]);
});

test("a clock that falls back by years erases the history only after an hour", async () => {
  const { world, history, pass } = leaderHistory();
  const old = sample(1e8, { fromMs: 5n * 10n ** 11n - 7_200_000n });
  history.store.add(old);
  await world.settle(history.start(), 1000);
  await pass(3_500_000);
  expect(history.store.newest()).toEqual(old);
  await pass(120_000);
  expect(history.store.newest()?.atMs).toBeLessThan(old.fromMs);
});

test("the file is appended to; damage loses what follows it, and the next save repairs the file", async () => {
  const world = createSimWorld(1);
  const { disk } = world.machine("master").startProcess();
  const open = async () => {
    const store = new SampleStore();
    const file = new HistoryFile(store, { disk, logger: silentLogger, data: "/data" });
    await file.load();
    const save = async (step: number): Promise<Uint8Array> => {
      store.add(sample(step));
      file.noteAdded(sample(step));
      await file.save();
      return disk.readFile("/data/history");
    };
    return { save, kept: seconds(store, 30_000) };
  };
  const run = async (): Promise<void> => {
    await disk.makeDirectory("/data");
    const { save } = await open();
    const first = await save(1);
    const second = await save(2);
    expect(second.subarray(0, first.length)).toEqual(first);
    expect((await open()).kept).toEqual(["0-10"]);
    for (let position = 0; position < second.length; position++) {
      await replaceFile(disk, "/data/history", second.with(position, (second[position] ?? 0) ^ 4));
      expect([[], ["0-5"]]).toContainEqual((await open()).kept);
    }
    await (await open()).save(3);
    expect((await open()).kept).toEqual(["0-5", "10-15"]);
  };
  await world.settle(run(), 600_000);
});
