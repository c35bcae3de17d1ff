import { expect, test } from "vitest";
import { RecurringWork } from "./recurring-work.ts";
import { createSimWorld } from "./sim/index.ts";

test("runs at the multiples of its interval, skips runs while one is in progress, and stop waits for its end", async () => {
  const world = createSimWorld("recurring");
  const { timers, clock } = world.machine("m").startProcess();
  const seen: string[] = [];
  const work = new RecurringWork({ timers, clock }, 100, async () => {
    seen.push("begin");
    await timers.sleep(250);
    seen.push("end");
  });
  await world.runFor(130 - (clock.monotonicMs() % 100));
  work.start();
  work.start();
  await world.runFor(69);
  expect(seen).toEqual([]);
  await world.runFor(2);
  expect(seen).toEqual(["begin"]);
  // Runs start at 200 and 500. Those at 300 and 400 are skipped, because the first one is still in progress.
  await world.runFor(349);
  expect(seen).toEqual(["begin", "end", "begin"]);
  await world.settle(work.stop(), 1000);
  expect(seen).toEqual(["begin", "end", "begin", "end"]);
  await world.runFor(1000);
  expect(seen).toHaveLength(4);
});
