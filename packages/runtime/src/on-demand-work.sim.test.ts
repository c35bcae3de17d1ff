import { expect, test } from "vitest";
import { alignedInterval } from "./aligned-interval.ts";
import { OnDemandWork, untilWoken } from "./on-demand-work.ts";
import { createSimWorld } from "./sim/sim-world.ts";

/** A job that takes 30 ms, with an interval of 100 ms. Its runs return these deadlines, and then none. */
function jobWith(...dueInMs: number[]) {
  const world = createSimWorld(1);
  const { timers, clock } = world.machine("m").startProcess();
  const startsMs: number[] = [];
  const work = new OnDemandWork({ timers, clock, intervalMs: 100 }, async () => {
    startsMs.push(world.nowMs());
    await timers.sleep(30);
    return dueInMs.shift() ?? untilWoken;
  });
  work.start();
  const wakeAt = (...timesMs: number[]) => timesMs.map((atMs) => timers.after(atMs, () => work.wake()));
  return { world, work, startsMs, wakeAt };
}

test("a job runs at its deadlines, never without a pause, and then sleeps for an hour", async () => {
  const { world, startsMs } = jobWith(0, 5000, 1);
  await world.runFor(4_000_000);
  expect(startsMs).toEqual([0, 130, 5160, 5290, 3_605_320]);
});

test("wake-ups share a run at the next multiple of the interval; one during or right after a run is not lost", async () => {
  const { world, startsMs, wakeAt } = jobWith(5000);
  wakeAt(1010, 1050, 1110, 1270);
  await world.runFor(60_000);
  expect(startsMs).toEqual([0, 1100, 1230, 1360]);
});

test("a wake-up does not postpone a deadline", async () => {
  const { world, startsMs, wakeAt } = jobWith(990);
  wakeAt(1010);
  await world.runFor(60_000);
  expect(startsMs).toEqual([0, 1020]);
});

test("a stop waits for the run, and nothing runs after it", async () => {
  const { world, work, startsMs, wakeAt } = jobWith(0);
  wakeAt(500);
  await world.runFor(10);
  await world.settle(work.stop(), 1000);
  expect(world.nowMs()).toBe(30);
  await world.runFor(60_000);
  expect(startsMs).toEqual([0]);
});

test("aligned intervals fire together, whenever they began", async () => {
  const world = createSimWorld(1);
  const ports = world.machine("m").startProcess();
  const firedMs: number[] = [];
  await world.runFor(300);
  const fast = alignedInterval(ports, 1000, () => firedMs.push(world.nowMs()));
  await world.runFor(450);
  alignedInterval(ports, 2000, () => firedMs.push(world.nowMs()));
  await world.runFor(2000);
  fast.cancel();
  await world.runFor(2000);
  expect(firedMs).toEqual([1000, 2000, 2000, 4000]);
});
