import { describe, expect, it } from "vitest";
import type { LogIndex } from "../../core/types.ts";
import { Pace } from "./pace.ts";

/** A follower that holds a lease whenever it may. `write` returns whether the write waited for it. */
function begin() {
  const pace = new Pace();
  const clock = { nowMs: 0 };
  let index = 0 as LogIndex;
  const write = (quorumMs: number, followerMs: number): boolean => {
    const isHolder = pace.keepsUp(clock.nowMs);
    const matchIndex = index;
    const lastIndex = ++index as LogIndex;
    const { nowMs } = clock;
    pace.observe({ nowMs, lastIndex, quorumIndex: matchIndex, matchIndex, isHolder });
    pace.observe({ nowMs: nowMs + quorumMs, lastIndex, quorumIndex: lastIndex, matchIndex, isHolder });
    clock.nowMs += followerMs;
    pace.observe({ nowMs: clock.nowMs, lastIndex, quorumIndex: lastIndex, matchIndex: lastIndex, isHolder });
    return isHolder;
  };
  return { clock, write };
}

describe("a follower's pace", () => {
  it.each([
    [1, 6],
    [20, 40],
  ])("is good enough if a majority needs %d ms and the follower %d ms", (quorumMs, followerMs) => {
    const { write } = begin();
    expect(Array.from({ length: 200 }, () => write(quorumMs, followerMs))).not.toContain(false);
  });

  it("stays too slow for as long as a distant follower is late", () => {
    const { write } = begin();
    expect(Array.from({ length: 1000 }, () => write(1, 21)).lastIndexOf(true)).toBe(6);
  });

  it("lets a follower that stalls every ten seconds delay writes only a few times", () => {
    const { clock, write } = begin();
    let delays = 0;
    for (let stall = 0; stall < 100; stall++) {
      if (write(1, 500)) delays++;
      for (const endMs = clock.nowMs + 10_000; clock.nowMs < endMs; clock.nowMs += 100) write(1, 1);
    }
    expect(delays).toBeLessThanOrEqual(15);
  });
});
