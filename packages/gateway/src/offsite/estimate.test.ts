import type { JobProgress_Phase } from "@holdfast/proto/offsite/v1/model";
import { expect, test } from "vitest";
import { Estimate } from "./estimate.ts";

test("the speed and the remaining time are unknown at first, and are measured again in each phase", () => {
  const estimate = new Estimate();
  const at = (atMs: number, phase: JobProgress_Phase, doneBytes: number) => {
    const { bytesPerSecond, remainingMs } = estimate.update(
      { phase, doneBytes, totalBytes: 1000, checkpoint: undefined },
      atMs,
    );
    return [bytesPerSecond, remainingMs];
  };
  expect([at(0, 1, 0), at(1000, 1, 10), at(4000, 1, 200), at(5000, 2, 300)]).toEqual([
    [undefined, undefined],
    [undefined, undefined],
    [50, 16_000],
    [undefined, undefined],
  ]);
});
