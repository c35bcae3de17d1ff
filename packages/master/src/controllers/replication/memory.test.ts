import { expect, it } from "vitest";
import type { CopyPurpose } from "./copy-command.ts";
import { CopyMemory, remainingMsAt, type CopyEnd } from "./memory.ts";

/**
 * Sets up copies of 4,000 bytes that are ordered at time 0. `pass` advances the time, during which the node fetches
 * each copy at 100 bytes per second.
 */
function copying(purposes: readonly CopyPurpose[] = ["repair"], fetchedBefore = 0) {
  const state = { nowMs: 0, fetchedBytes: fetchedBefore };
  const memory = new CopyMemory(() => state.fetchedBytes);
  for (const [chunkId, purpose] of purposes.entries())
    memory.noteSent({ chunkId, targetId: 1, sourceId: 2, lengthBytes: 4000, purpose }, 0);
  const pass = (seconds: number, end?: CopyEnd) => {
    for (let second = 1; second <= seconds; second++) {
      state.nowMs += 1000;
      state.fetchedBytes += 100;
      memory.review(() => (second === seconds ? end : undefined), { nowMs: state.nowMs, giveUpAfterMs: 60_000 });
    }
    return memory.rate(state.nowMs, ["repair"]);
  };
  return { memory, pass };
}

it("a slow copy counts while it runs, and not again when it ends", () => {
  const { memory, pass } = copying();
  expect(remainingMsAt(pass(15), 2500)).toBe(25_000);
  expect(memory.takeRepairedBytes()).toBe(1500);
  expect(memory.active(15_000)).toMatchObject([{ fetchedBytes: 1500 }]);
  expect(pass(25, "confirmed").bytesPerSecond).toBe(100);
  expect(memory.takeRepairedBytes()).toBe(2500);
});

it("the shown rate is the mean of ten seconds, but estimates are steady from the start until after the end", () => {
  const { pass } = copying(["repair", "drain"], 3500);
  expect(pass(2)).toEqual({ bytesPerSecond: 20, expectedBytesPerSecond: 100 });
  pass(3, "confirmed");
  expect(pass(9)).toEqual({ bytesPerSecond: 10, expectedBytesPerSecond: 100 });
  expect(pass(60)).toEqual({ bytesPerSecond: 0, expectedBytesPerSecond: 0 });
});

it("the bytes of a failed copy do not count as repaired", () => {
  const { memory, pass } = copying();
  pass(5, "failed");
  expect(memory.takeRepairedBytes()).toBe(0);
});

it.each([
  ["it succeeds", 1, "confirmed"],
  ["nothing has retried it for a while", 360, undefined],
] as const)("a copy that fails again after a retry is reported until %s", (_, seconds, end) => {
  const { memory, pass } = copying(["drain"]);
  pass(300);
  expect(memory.failing()).toEqual([]);
  memory.noteSent({ chunkId: 0, targetId: 1, sourceId: 2, lengthBytes: 4000, purpose: "drain" }, 300_000);
  pass(60);
  expect(memory.failing()).toMatchObject([{ chunkId: 0, targetId: 1 }]);
  pass(seconds, end);
  expect(memory.failing()).toEqual([]);
});
