import { StartProgress } from "@holdfast/observability/node";
import { expect, test } from "vitest";
import { StartWatch } from "./start-watch.ts";

test("only new work counts as progress, and not waiting or repeating the work after a crash", () => {
  const watch = new StartWatch();
  const note = (count: number, nowMs: number) => {
    const progress = new StartProgress("replicas loaded");
    progress.add(count);
    return watch.note([{ name: "node-1", answer: { isOk: false, text: `${progress.readiness().reason}\n` } }], nowMs);
  };
  expect([note(10, 0), watch.advancedAtMs]).toEqual([undefined, -Infinity]);
  expect(note(25_300, 5000)).toBe("Holdfast is starting (node-1: 25,000 replicas loaded).");
  expect([note(25_400, 20_000), note(3000, 25_000), watch.advancedAtMs]).toEqual([undefined, undefined, 5000]);
  note(26_000, 500_000);
  expect(watch.advancedAtMs).toBe(500_000);
});
