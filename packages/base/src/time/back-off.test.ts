import { expect, test } from "vitest";
import { backOffMs } from "./back-off.ts";

test("pauses double with each failure until they reach the maximum", () => {
  const pauses = [0, 1, 2, 3, 4, 5000].map((failures) => backOffMs({ minMs: 100, maxMs: 1000 }, failures));
  expect(pauses).toEqual([100, 200, 400, 800, 1000, 1000]);
});

test("jitter shortens a pause by up to half", () => {
  const pause = (fraction: number): number => backOffMs({ minMs: 100, maxMs: 1000 }, 1, fraction);
  expect([pause(0), pause(0.5), pause(1)]).toEqual([100, 150, 200]);
});
