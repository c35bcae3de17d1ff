import { accountClient } from "@holdfast/base";
import { expect, test } from "vitest";
import { CrowdedReads } from "./crowded-reads.ts";

/**
 * Fetches 200 pieces and returns the elapsed time on a simulated clock, which advances only while the code works or
 * waits.
 */
async function fetchAll({ workMs = 0, diskMs = 0, isOtherwiseBusy = false }): Promise<number> {
  const time = { nowMs: 0, busyMs: 0 };
  const due = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  const sleep = (delayMs: number) => new Promise<void>((callback) => due.add({ atMs: time.nowMs + delayMs, callback }));
  const reads = new CrowdedReads({
    clock: { monotonicMs: () => time.nowMs, wallMs: () => time.nowMs },
    timers: { sleep },
    busyMs: () => (isOtherwiseBusy ? time.nowMs : time.busyMs),
  });
  let leftCount = 200;
  const fetchPiece = async (): Promise<void> => {
    await sleep(diskMs);
    time.nowMs += workMs;
    time.busyMs += workMs;
    leftCount--;
  };
  for (let number = 0; number < 200; number++) void reads.run(accountClient(1), fetchPiece);
  while (leftCount > 0) {
    await new Promise(setImmediate);
    const [next] = [...due].sort((one, other) => one.atMs - other.atMs);
    if (next === undefined) continue;
    due.delete(next);
    time.nowMs = Math.max(time.nowMs, next.atMs);
    next.callback();
  }
  return time.nowMs;
}

test("pieces that keep the event loop busy leave it idle for half of the time", async () => {
  expect(Math.round((await fetchAll({ workMs: 2 })) / 100)).toBe(8);
});

test("waiting for a slow disk causes no additional pause", async () => {
  expect(await fetchAll({ diskMs: 10 })).toBe(1000);
});

test("downloads continue on a gateway that other work keeps busy", async () => {
  expect(Math.round((await fetchAll({ diskMs: 1, isOtherwiseBusy: true })) / 1000)).toBe(4);
});
