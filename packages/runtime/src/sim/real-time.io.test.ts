import { expect, test } from "vitest";
import { followRealTime } from "./real-time.ts";
import { createSimWorld } from "./sim-world.ts";

test("a world advances in real time, and answers requests from outside the simulation", async () => {
  const world = createSimWorld(1);
  const { timers, disk } = world.machine("m").startProcess();
  const startedMs = performance.now();
  const realTime = followRealTime(world);
  await timers.sleep(50);
  expect(performance.now() - startedMs).toBeGreaterThan(45);
  await new Promise((resolve) => void setImmediate(resolve));
  await disk.makeDirectory("/data");
  await realTime.stop();
  const stoppedAtMs = world.nowMs();
  let isOver = false;
  timers.after(0, () => (isOver = true));
  await new Promise((resolve) => void setImmediate(resolve));
  expect({ nowMs: world.nowMs(), isOver }).toEqual({ nowMs: stoppedAtMs, isOver: false });
});

test("an error thrown by a process is reported to the caller of stop", async () => {
  const world = createSimWorld(1);
  const { timers } = world.machine("m").startProcess();
  const realTime = followRealTime(world);
  timers.after(0, () => {
    throw new Error("a bug");
  });
  await expect(realTime.stop()).rejects.toThrow("a bug");
});

test("time never moves back if a test advances a world while it follows real time", async () => {
  const world = createSimWorld(1);
  const startedMs = world.scheduler.nowMs;
  const longRun = world.runFor(60_000);
  const realTime = followRealTime(world);
  await longRun;
  await realTime.stop();
  expect(world.scheduler.nowMs - startedMs).toBeGreaterThanOrEqual(60_000);
});
