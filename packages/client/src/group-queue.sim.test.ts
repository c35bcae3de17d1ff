import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, it } from "vitest";
import { GroupQueue } from "./group-queue.ts";

/**
 * Runs one sender for each number in `itemCounts`. Each sender sends that many items, and pauses after every answer. A
 * group of items takes 20 ms to run.
 */
async function groupsOf(itemCounts: readonly number[], pauseMs = 1): Promise<{ sizes: number[]; tookMs: number }> {
  const world = createSimWorld(1);
  const ports = world.machine("gateway").startProcess();
  const sizes: number[] = [];
  const queue = new GroupQueue<{ sizeBytes: number; done: () => void }>(ports, async (group) => {
    sizes.push(group.length);
    await ports.timers.sleep(20);
    for (const { done } of group) done();
  });
  const senders = itemCounts.map(async (count, position) => {
    for (let sent = 0; sent < count; sent++) {
      await ports.timers.sleep(pauseMs + position);
      await new Promise<void>((done) => queue.add("ann", { sizeBytes: 1, done }, { itemsMax: 128, bytesMax: 1000 }));
    }
  });
  await world.settle(Promise.all(senders), 10_000);
  return { sizes, tookMs: world.nowMs() };
}

it("a single sender never waits", async () => {
  expect(await groupsOf([3])).toEqual({ sizes: [1, 1, 1], tookMs: 3 * 21 });
});

it("senders who wait for their answers stay in one group", async () => {
  expect((await groupsOf([4, 3, 3, 3])).sizes).toEqual([1, 4, 4, 4]);
});

it("senders who pause for longer than a group takes stay in one group too", async () => {
  expect((await groupsOf([1, 4, 4, 4], 30)).sizes).toEqual([1, 3, 3, 3, 3]);
});

it("a single sender does not wait after a pause either", async () => {
  expect(await groupsOf([3], 30)).toEqual({ sizes: [1, 1, 1], tookMs: 3 * 50 });
});

it("a group waits for a missing sender only as long as the previous group took", async () => {
  expect(await groupsOf([1, 1])).toEqual({ sizes: [1, 1], tookMs: 1 + 3 * 20 });
});
