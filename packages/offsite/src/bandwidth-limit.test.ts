import { expect, test } from "vitest";
import { MemoryTarget } from "./testing/memory-target.ts";
import { backUp, create, ports, randomChunks } from "./testing/sample-backups.ts";

test("parallel uploads share the bandwidth limit, and an idle period allows no burst", async () => {
  let nowMs = 0;
  const clock = { ...ports.clock, monotonicMs: () => nowMs };
  const sleep = (delayMs: number) => Promise.resolve(void (nowMs += delayMs));
  const virtual = { ...ports, clock, timers: { ...ports.timers, sleep } };
  const repository = await create(new MemoryTarget(), { ports: virtual, bytesPerSecondMax: 10_000 });
  const startMs = (nowMs += 1_000_000);
  const { uploadedBytes } = await backUp(repository, randomChunks(200));
  expect(uploadedBytes / ((nowMs - startMs) / 1000)).toBeLessThan(10_100);
  expect(uploadedBytes / ((nowMs - startMs) / 1000)).toBeGreaterThan(9500);
});
