import { mebibyte } from "@holdfast/base";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import type { WorkDeps } from "./background-work.ts";
import { Cleaner } from "./cleaner.ts";

test("an index is merged when it has grown by a quarter and has no more texts to read", async () => {
  const world = createSimWorld(1);
  const { timers, clock } = world.machine("gateway").startProcess();
  let sizeMebibytes = 0;
  const mergedAtMebibytes: number[] = [];
  const index = {
    ownerIds: () => new Set([7]),
    sizeBytesOf: () => sizeMebibytes * mebibyte,
    progress: { cleaned: {}, mergedBytes: {} },
    erase: async () => void mergedAtMebibytes.push(sizeMebibytes),
  };
  const masters = { queries: { findChangedEntries: async () => ({ index: 1n }) } };
  const deps = { masters, timers, clock, index, pace: { isBusy: false }, signal: new AbortController().signal };
  const cleaner = new Cleaner(deps as unknown as WorkDeps);
  cleaner.work.start();
  const growTo = async (mebibytes: number, dueAtMs = {}) => {
    sizeMebibytes = mebibytes;
    cleaner.noteBacklog(7, { needsErasing: false, dueAtMs });
    await world.runFor(1000);
  };
  await growTo(1);
  await growTo(50, { text: 0 });
  for (const mebibytes of [100, 110, 124, 125, 126]) await growTo(mebibytes);
  expect(mergedAtMebibytes).toEqual([100, 125]);
});
