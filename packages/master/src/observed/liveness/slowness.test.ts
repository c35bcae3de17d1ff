import { describe, expect, test } from "vitest";
import { presets } from "../../controllers/presets.ts";
import { planSlowness, type LatencySample, type Slowness } from "./slowness.ts";

const slownessLimits = presets.demo.warning;

const { slowForMs, fineForMs } = slownessLimits;

/** Three fast nodes and node 1, checked every half second. */
class Checks {
  #memory: ReadonlyMap<number, Slowness> = new Map();
  nowMs = 0;

  check(forMs: number, own: Partial<LatencySample>, others: Partial<LatencySample> = {}): Slowness | undefined {
    const quiet = { writeP95TenthMs: 200, readP95TenthMs: 100, ...others };
    const samples = [
      { nodeId: 1, writeP95TenthMs: 200, readP95TenthMs: 100, ...own },
      ...[2, 3, 4].map((nodeId) => ({ nodeId, ...quiet })),
    ];
    const endMs = this.nowMs + forMs;
    for (; this.nowMs <= endMs; this.nowMs += 500)
      this.#memory = planSlowness(this.#memory, { nowMs: this.nowMs, samples, limits: slownessLimits });
    expect([2, 3, 4].some((nodeId) => this.#memory.get(nodeId)?.isGray === true)).toBe(false);
    return this.#memory.get(1);
  }
}

describe("planSlowness", () => {
  test("a node that is slow for a while becomes gray, with a reason; a short delay has no effect", () => {
    const checks = new Checks();
    expect(checks.check(slowForMs - 1000, { writeP95TenthMs: 5000 })?.isGray).toBe(false);
    expect(checks.check(1000, {})?.isGray).toBe(false);
    expect(checks.check(slowForMs, { writeP95TenthMs: 5000 })).toMatchObject({
      isGray: true,
      reason: "writes take 500 ms (95th percentile), 20 ms on the other nodes",
    });
  });

  test("a gray node recovers only after it was clearly faster for a longer time", () => {
    const checks = new Checks();
    checks.check(slowForMs, { readP95TenthMs: 2000 });
    expect(checks.check(fineForMs - 1000, {})?.isGray).toBe(true);
    expect(checks.check(500, { readP95TenthMs: 2000 })?.isGray).toBe(true);
    expect(checks.check(fineForMs * 2, { readP95TenthMs: 400 })?.isGray).toBe(true);
    expect(checks.check(fineForMs, {})?.isGray).toBe(false);
  });

  test.each([
    { what: "three times as slow, but nobody would notice", own: { writeP95TenthMs: 900 }, others: {} },
    { what: "slow when all are slow", own: { writeP95TenthMs: 9000 }, others: { writeP95TenthMs: 4000 } },
    { what: "nothing to compare with", own: { writeP95TenthMs: 9000 }, others: { writeP95TenthMs: 0 } },
    { what: "idle", own: { writeP95TenthMs: 0, readP95TenthMs: 0 }, others: {} },
  ])("not gray: $what", ({ own, others }) => {
    expect(new Checks().check(60_000, own, others)?.isGray).toBe(false);
  });

  test("a gray node without requests eventually recovers", () => {
    const checks = new Checks();
    checks.check(slowForMs, { writeP95TenthMs: 5000 });
    const idle = { writeP95TenthMs: 0, readP95TenthMs: 0 };
    expect(checks.check(2 * fineForMs, idle)?.isGray).toBe(true);
    expect(checks.check(2 * fineForMs, idle)?.isGray).toBe(false);
  });

  test("a second slow node among three others does not hide it", () => {
    const samples = [5000, 200, 6000].map((writeP95TenthMs, index) => ({
      nodeId: index + 1,
      writeP95TenthMs,
      readP95TenthMs: 0,
    }));
    let memory: ReadonlyMap<number, Slowness> = new Map();
    for (let nowMs = 0; nowMs <= slowForMs; nowMs += 500)
      memory = planSlowness(memory, { nowMs, samples, limits: slownessLimits });
    expect([1, 2, 3].map((nodeId) => memory.get(nodeId)?.isGray)).toEqual([true, false, true]);
  });
});
