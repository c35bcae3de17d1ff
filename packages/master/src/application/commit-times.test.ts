import { expect, it } from "vitest";
import { CommitTimes } from "./commit-times.ts";

it("returns the median and the maximum of the last 100 entries of the current term", () => {
  const times = new CommitTimes();
  expect(times.summary(1)).toBeUndefined();
  for (const durationMs of [900, 4, 3]) times.note(1, durationMs);
  expect(times.summary(1)).toEqual({ medianMs: 4, worstMs: 900 });
  for (let count = 0; count < 98; count++) times.note(1, 2);
  expect(times.summary(1)).toEqual({ medianMs: 2, worstMs: 4 });
  expect(times.summary(3)).toBeUndefined();
  times.note(3, 1);
  times.note(1, 5000);
  expect(times.summary(3)).toEqual({ medianMs: 1, worstMs: 1 });
});
