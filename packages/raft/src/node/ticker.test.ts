import type { Timers } from "@holdfast/runtime";
import { expect, it } from "vitest";
import { Ticker } from "./ticker.ts";

/** Sets up a ticker with 10 ms ticks, whose timer is set to fire at the fourth tick. */
function begin() {
  const seen = { nowMs: 0, timersAtMs: [] as number[], lateMs: [] as number[] };
  const after: Timers["after"] = (delayMs) => {
    seen.timersAtMs.push(seen.nowMs + delayMs);
    return { cancel: () => undefined };
  };
  const ticker = new Ticker({
    clock: { monotonicMs: () => seen.nowMs, wallMs: () => 0 },
    timers: { after } as Timers,
    tickMs: 10,
    onDue: () => undefined,
    onLate: (lateMs) => seen.lateMs.push(lateMs),
  });
  ticker.plan(4);
  const takeAt = (nowMs: number, mayWait = true): number => {
    seen.nowMs = nowMs;
    return ticker.take(mayWait);
  };
  return { ticker, seen, takeAt };
}

it("returns the ticks that have passed, and keeps its timer while the plan is unchanged", () => {
  const { ticker, seen, takeAt } = begin();
  expect(takeAt(25)).toBe(2);
  ticker.plan(2);
  expect(takeAt(39.5)).toBe(2);
  expect(seen).toMatchObject({ timersAtMs: [40], lateMs: [] });
});

it("does not count the time by which the process is late", () => {
  const { ticker, seen, takeAt } = begin();
  expect(takeAt(1040, false)).toBe(4);
  ticker.plan(4);
  expect(seen).toMatchObject({ timersAtMs: [40, 1080], lateMs: [1000] });
});

it("gives a stalled process one more tick to receive messages, but not twice in a row", () => {
  const { ticker, seen, takeAt } = begin();
  expect(takeAt(1040)).toBe(3);
  ticker.plan(1);
  expect(seen.timersAtMs).toEqual([40, 1050]);
  expect(takeAt(2000)).toBe(1);
});
