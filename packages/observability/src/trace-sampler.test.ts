import { describe, expect, it } from "vitest";
import { createSampler, parseTraceparent, type Sampling, type TraceParent } from "./trace-sampler.ts";

const [traceId, spanId] = ["4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"];

describe("parseTraceparent", () => {
  it.each([
    [`00-${traceId}-${spanId}-01`, true],
    [`00-${traceId}-${spanId}-03`, true],
    [`00-${traceId}-${spanId}-02`, false],
    [`01-${traceId}-${spanId}-01-more`, true],
  ])("reads %s", (header, isSampled) => {
    expect(parseTraceparent(header)).toEqual({ traceId, spanId, isSampled });
  });

  it.each([
    "",
    `ff-${traceId}-${spanId}-01`,
    `00-${traceId}-${spanId}-01-more`,
    `00-${traceId.slice(2)}-${spanId}-01`,
    `00-${traceId.toUpperCase()}-${spanId}-01`,
    `00-${"0".repeat(32)}-${spanId}-01`,
    `00-${traceId}-${"0".repeat(16)}-01`,
  ])("refuses '%s'", (header) => {
    expect(parseTraceparent(header)).toBeUndefined();
  });
});

describe("createSampler", () => {
  const sampled = { traceId, spanId, isSampled: true };

  /** Returns a function that sends 1000 requests at one time, and counts how many of them are traced. */
  function counterOf(sampling: Sampling): (parent: TraceParent | undefined, atMs?: number) => number {
    let [nowMs, drawCount] = [0, 0];
    const random = { fraction: () => (drawCount++ % 1000) / 1000 };
    const isSampled = createSampler(sampling, { clock: { monotonicMs: () => nowMs }, random });
    return (parent, atMs = 0) => {
      nowMs = atMs;
      return Array.from({ length: 1000 }, () => isSampled(parent)).filter(Boolean).length;
    };
  }

  it.each([0, 0.01, 1])("traces the fraction %d of requests without a header", (ratio) => {
    expect(counterOf({ ratio, isParentBased: true })(undefined)).toBe(1000 * ratio);
  });

  it("lets clients ask for ten traces at once, and then for one each second", () => {
    const count = counterOf({ ratio: 0, isParentBased: true });
    expect([0, 500, 3000, 3_600_000].map((atMs) => count(sampled, atMs))).toEqual([10, 0, 3, 10]);
  });

  it("applies the ratio to the requests beyond that limit", () => {
    expect(counterOf({ ratio: 0.1, isParentBased: true })(sampled)).toBe(110);
  });

  it("does not trace a request whose client does not trace it", () => {
    expect(counterOf({ ratio: 1, isParentBased: true })({ ...sampled, isSampled: false })).toBe(0);
  });

  it("ignores the client's choice unless the sampler is parent-based", () => {
    const count = counterOf({ ratio: 0.1, isParentBased: false });
    expect([count(sampled), count({ ...sampled, isSampled: false })]).toEqual([100, 100]);
  });
});
