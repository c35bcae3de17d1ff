import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { GetHistoryResponseSchema, type HistorySampleSchema } from "@holdfast/proto/fleet/v1/fleet";
import { Liveness } from "@holdfast/proto/model/v1/model";
import { expect, onTestFinished, test, vi } from "vitest";
import { historyFromWire, pointsOf, runsOf, sampleAt, ticksOf, type History } from "./history.ts";
import { clusterSeries, latency, readingOf, seriesOfNodes, shortChunks } from "./series.ts";

type Fields = Omit<MessageInitShape<typeof HistorySampleSchema>, "$typeName">;

/** Returns a five-minute history that ends at second 400. Its five-second samples end at the given seconds. */
function historyOf(bySecond: Readonly<Record<number, Fields>>): History {
  const samples = Object.entries(bySecond).map(([second, fields]) => {
    const atMs = BigInt(second) * 1000n;
    return { ...fields, fromMs: atMs - 5000n, atMs };
  });
  const wire = create(GetHistoryResponseSchema, { intervalMs: 5000, nowMs: 400_000n, samples, newest: samples.at(-1) });
  return historyFromWire(wire, "5min");
}

test("a gap interrupts the line, is shown as unknown, and does not count as a period without problems", () => {
  const history = historyOf({ 205: { chunksUnder: 0n }, 210: {}, 400: {} });
  expect(pointsOf(history.samples, () => 7).map(({ atMs, value }) => [atMs / 1000, value])).toEqual([
    [200, 7],
    [202.5, 7],
    [207.5, 7],
    [210, 7],
    [210, null],
    [395, 7],
    [397.5, 7],
    [400, 7],
    [400, null],
  ]);
  expect(runsOf(history, () => "known").map(({ toMs, value }) => [toMs / 1000, value])).toEqual([
    [200, undefined],
    [210, "known"],
    [395, undefined],
    [400, "known"],
  ]);
  expect(readingOf(shortChunks, sampleAt(history, 300_000))).toBe("not known");
  expect(shortChunks.remark(history)).toBe("none recorded");
});

test("an old sample is not the current value", () => {
  expect(historyOf({ 390: {} })).toMatchObject({ toMs: 390_000, current: { atMs: 390_000 } });
  expect(historyOf({ 380: {} })).toMatchObject({ toMs: 400_000, current: undefined });
});

test("names the worst node, and does not show unreported values or offline nodes as zero", () => {
  const nodes = [{ nodeId: 2, liveness: Liveness.DEAD }];
  const { current } = historyOf({ 400: { p99TenthMs: { median: 41, worst: 1200, worstNode: "attic" }, nodes } });
  expect(readingOf(latency, current)).toBe("4.1 ms, worst 120 ms (attic)");
  const unknown = clusterSeries.filter((series) => readingOf(series, current) === "not known");
  expect(unknown.map(({ title }) => title)).toEqual(["Failed requests", "Disk busy time", "Storage used"]);
  expect(new Set(seriesOfNodes([2]).map((series) => readingOf(series, current)))).toEqual(new Set(["not known"]));
});

test("ticks stay on round local times when daylight saving begins or ends", () => {
  vi.stubEnv("TZ", "Europe/Berlin");
  onTestFinished(() => void vi.unstubAllEnvs());
  const ticks = (range: History["range"], now: string) =>
    ticksOf(historyFromWire(create(GetHistoryResponseSchema, { nowMs: BigInt(Date.parse(now)) }), range)).map(
      (atMs) => new Date(atMs),
    );
  expect(ticks("7d", "2026-03-31T12:00Z").map((at) => at.getDate())).toEqual([25, 26, 27, 28, 29, 30, 31]);
  expect(ticks("24h", "2026-10-25T12:00Z").map((at) => at.getHours())).toEqual([16, 20, 0, 4, 8, 12]);
  expect(ticks("6h", "2026-10-25T03:30Z").map((at) => at.getHours())).toEqual([0, 1, 2, 2, 3, 4]);
});
