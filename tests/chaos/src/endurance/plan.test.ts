import { expect, test } from "vitest";
import { judgeSeries, type Series } from "./plan.ts";

function violationsOf(kind: Series["kind"], name: string, values: readonly number[]): readonly string[] {
  const samples = values.map((value, atMs) => ({ atMs, value }));
  return judgeSeries([{ name, kind, samples }], values.length).violations;
}

test("a quantity may grow in the first quarter, but not later", () => {
  expect(violationsOf("memory", "m1", [100, 300, 310, 305])).toEqual([]);
  expect(violationsOf("memory", "m1", [280, 300, 320, 340])).toEqual([
    "memory: m1 keeps growing: 280.0, 300.0, 320.0, 340.0 MiB",
  ]);
});

test("only files with a documented limit may still be growing at the end", () => {
  expect(violationsOf("disk", "master/raft", [10, 20, 30, 40])).toEqual([]);
  expect(violationsOf("disk", "node/chunks", [10, 20, 30, 40])).toHaveLength(1);
});

test("a run that is too short to compare does not pass", () => {
  expect(violationsOf("latency", "upload", [5])).toEqual(["latency: upload has too few samples"]);
});
