import { dayMs } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { chunkserverDefaults } from "../config.ts";
import { planScrub, scrubProgress, scrubPauseMs } from "./plan.ts";
import type { ScrubPolicy, ScrubView } from "./plan.ts";

const policy: ScrubPolicy = {
  periodMs: 1_000_000,
  bytesPerSecondMin: 1000,
  foregroundCountMax: 2,
  idleMs: 50,
  sessionIntervalMs: 1000,
  saveIntervalMs: 1_000,
};
const view = (changes: Partial<ScrubView>): ScrubView => ({
  nowMs: 10_000,
  verifiedAtMs: [9000, 8000, 9500],
  usedBytes: 100,
  foregroundCount: 0,
  ...changes,
});

describe("a requested pass", () => {
  it("verifies every bucket that was last verified before the request, however recently, and then ends", () => {
    const begun = view({ verifiedAtMs: [9950, 9800, 9700, 9990], requestedAtMs: 9900 });
    expect(planScrub(begun, policy)).toEqual({ kind: "verify", bucket: 2 });
    expect(scrubProgress(begun, policy)).toMatchObject({ requestedPerMille: 500, verifiedPerMille: 1000 });
    const over = view({ nowMs: 9999, verifiedAtMs: [9950, 9900], requestedAtMs: 9900 });
    expect(planScrub(over, policy).kind).toBe("wait");
    expect(scrubProgress(over, policy).requestedPerMille).toBe(1000);
  });
});

describe("scrubProgress", () => {
  it("does not count buckets that were never verified, were verified too long ago, or have a future timestamp", () => {
    const progress = scrubProgress(view({ verifiedAtMs: [0, 1000, 99_000, 9000] }), { periodMs: 5000 });
    expect(progress).toMatchObject({ verifiedPerMille: 250, oldestVerifiedAtMs: 0, requestedPerMille: 0 });
  });
});

describe("planScrub", () => {
  it.each([
    { what: "the oldest bucket", change: {}, step: { kind: "verify", bucket: 1 } },
    { what: "a bucket never verified", change: { verifiedAtMs: [1, 5, 0] }, step: { kind: "verify", bucket: 2 } },
    {
      what: "a bucket verified by a clock that was ahead",
      change: { verifiedAtMs: [9000, 99_000, 9500] },
      step: { kind: "verify", bucket: 1 },
    },
    { what: "nothing on an empty disk", change: { usedBytes: 0 }, step: { kind: "wait", delayMs: Infinity } },
    { what: "nothing while others work", change: { foregroundCount: 2 }, step: { kind: "wait", delayMs: 50 } },
    {
      what: "nothing that was verified in this session",
      change: { nowMs: 9999, verifiedAtMs: [9001, 9001, 9001] },
      step: { kind: "wait", delayMs: 1 },
    },
  ])("takes $what", ({ change, step }) => expect(planScrub(view(change), policy)).toEqual(step));

  it.each([
    { usedGibibytes: 80, dayCount: 1 },
    { usedGibibytes: 160, dayCount: 2 },
    { usedGibibytes: 8000, dayCount: 7 },
  ])("spreads $usedGibibytes GiB evenly over $dayCount daily sessions", ({ usedGibibytes, dayCount }) => {
    const verifiedAtMs = Array<number>(256).fill(1);
    const counts = Array.from({ length: dayCount }, (_, day) => {
      const today = view({ nowMs: (day + 1) * dayMs, verifiedAtMs, usedBytes: usedGibibytes * 2 ** 30 });
      for (let count = 0; ; count++) {
        const step = planScrub(today, chunkserverDefaults.scrub);
        if (step.kind === "wait") return count;
        verifiedAtMs[step.bucket] = today.nowMs;
      }
    });
    expect(verifiedAtMs).not.toContain(1);
    expect(Math.max(...counts)).toBeLessThan((1.1 * 256) / dayCount);
  });

  it("keeps the rate of the period, but not below the minimum", () => {
    expect(scrubPauseMs(500, 100_000_000, policy)).toBe(5);
    expect(scrubPauseMs(500, 100, policy)).toBe(500);
  });
});

it("a scrub is overdue after two periods, also if its first pass never finishes", () => {
  const isOverdue = (verifiedAtMs: number, workingMs: number): boolean =>
    scrubProgress(view({ nowMs: 100 * dayMs, verifiedAtMs: [99 * dayMs, verifiedAtMs], workingMs }), {
      periodMs: 7 * dayMs,
    }).isOverdue;
  expect([isOverdue(87 * dayMs, 50 * dayMs), isOverdue(0, 13 * dayMs)]).toEqual([false, false]);
  expect([isOverdue(85 * dayMs, 0), isOverdue(0, 15 * dayMs)]).toEqual([true, true]);
});
