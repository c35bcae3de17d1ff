import fc from "fast-check";
import { expect, test } from "vitest";
import { nextReaderState, ReaderPace, restedReader, type ReaderState } from "./reader-pace.ts";

const limits = { slowdownMax: 2, bearableTenthMs: 50, shareMin: 0.25, shareStep: 0.1 };
const sample = (readP95TenthMs: number, isCopying = true) => ({ nodeId: 1, readP95TenthMs, isCopying });

test("copying slows down to its minimum share while reads are slow, and recovers afterwards", () => {
  let state: ReaderState = nextReaderState(restedReader, sample(60, false), limits);
  expect(state).toEqual({ share: 1, restP95TenthMs: 60 });
  const shares: number[] = [];
  for (const wait of [120, 121, 300, 300, 100, 0])
    shares.push((state = nextReaderState(state, sample(wait), limits)).share);
  expect(shares).toEqual([1, 0.5, 0.25, 0.25, 0.35, expect.closeTo(0.45)]);
  expect(state.restP95TenthMs).toBe(60);
});

test("short latencies never cause throttling, and a node without reads keeps its baseline", () => {
  const quick = nextReaderState(restedReader, sample(3, false), limits);
  expect(nextReaderState(quick, sample(49), limits).share).toBe(1);
  expect(nextReaderState(quick, sample(0, false), limits).restP95TenthMs).toBe(3);
});

test("the share stays within its bounds for any latencies", () => {
  fc.assert(
    fc.property(fc.array(fc.record({ wait: fc.nat(10_000), isCopying: fc.boolean() })), (checks) => {
      let state: ReaderState = restedReader;
      for (const { wait, isCopying } of checks) {
        state = nextReaderState(state, sample(wait, isCopying), limits);
        expect(state.share).toBeGreaterThanOrEqual(limits.shareMin);
        expect(state.share).toBeLessThanOrEqual(1);
      }
    }),
  );
});

test("the slower of the two nodes determines the share, and updates within a second are ignored", () => {
  const pace = new ReaderPace(limits);
  pace.update([sample(1000), { ...sample(0), nodeId: 2 }], 0);
  pace.update([sample(0)], 999);
  expect([pace.shareOf([1, 2]), pace.shareOf([2]), pace.shareOf([3])]).toEqual([0.5, 1, 1]);
});
