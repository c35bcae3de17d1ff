import { dayMs, minuteMs } from "@holdfast/base";
import { expect, test } from "vitest";
import { advanceCoverage, planPortion, positionOf, selectPortion, type Coverage } from "./coverage.ts";

const periodMs = 30 * dayMs;

/** Verifies 300 files at each of the times, and checks that the coverage never claims too much. */
function verifyAt(timesMs: readonly number[], intervalMs: number) {
  const files = Array.from({ length: 300 }, (_, number) => ({
    position: positionOf("0", number),
    sizeBytes: 1,
    readAtMs: 0,
  }));
  let coverage: Coverage | undefined;
  return timesMs.map((nowMs) => {
    const ageBeforeMs = nowMs - Math.min(...files.map(({ readAtMs }) => readAtMs || (timesMs[0] ?? 0)));
    const portion = selectPortion(files, { ...planPortion(coverage, { nowMs, periodMs, intervalMs }), bytesMin: 0 });
    for (const file of portion.files) file.readAtMs = nowMs;
    coverage = advanceCoverage(coverage, portion.length, nowMs);
    expect(coverage.oldestCheckAtMs).toBeLessThanOrEqual(Math.min(...files.map(({ readAtMs }) => readAtMs)));
    expect(coverage.marks.length).toBeLessThanOrEqual(64);
    return { ageBeforeMs, readCount: portion.files.length, shownAgeMs: nowMs - coverage.oldestCheckAtMs };
  });
}

test.each([dayMs, 180 * minuteMs])(
  "verifications every %i ms read everything within the period, in even parts",
  (intervalMs) => {
    const runs = verifyAt(
      Array.from({ length: (3 * periodMs) / intervalMs }, (_, run) => (run + 1) * intervalMs),
      intervalMs,
    );
    expect(Math.max(...runs.map(({ ageBeforeMs }) => ageBeforeMs))).toBeLessThanOrEqual(periodMs);
    expect(Math.max(...runs.map(({ readCount }) => readCount))).toBeLessThan(25);
    expect(runs.at(-1)?.shownAgeMs).toBeLessThanOrEqual(periodMs);
  },
);

test("a verification after a long pause reads everything", () => {
  expect(verifyAt([dayMs, 40 * dayMs], dayMs)[1]).toMatchObject({ readCount: 300, shownAgeMs: 0 });
});
