import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import type { ChunkKey } from "../store/chunk-store.ts";
import { BackgroundReads, type BackgroundReadsOptions } from "./background-reads.ts";

test.each([
  [1, 0],
  [0.5, 8],
])("with a share of %d, a backup that reads local files locates 4 MB in %d s", async (share, seconds) => {
  const world = createSimWorld(1);
  const { clock, timers } = world.machine("node").startProcess();
  const node = { store: { locate: async () => ({ path: "/chunk", lengthBytes: 1e6 }) }, throttle: { share } };
  const reads = new BackgroundReads({
    ...(node as unknown as BackgroundReadsOptions),
    clock,
    timers,
    readsMax: 4,
    bytesPerSecondMax: 1e6,
  });
  const startMs = clock.monotonicMs();
  await world.settle(
    Promise.all([1, 2, 3, 4].map(() => reads.locate({} as ChunkKey, new AbortController().signal))),
    60_000,
  );
  expect(Math.round((clock.monotonicMs() - startMs) / 1000)).toBe(seconds);
});
