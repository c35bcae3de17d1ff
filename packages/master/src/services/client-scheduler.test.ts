import { accountClient, linkClient, systemClient, type ClientId } from "@holdfast/base";
import { expect, test } from "vitest";
import { ClientScheduler } from "./client-scheduler.ts";

const [flooder, other] = [accountClient(1), accountClient(2)];

/** Creates a scheduler with a clock that only advances during work and while waiting for timers. */
function createWorld() {
  const state = { nowMs: 0, turnCount: 0 };
  const timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  const after = (delayMs: number, callback: () => void) => {
    const timer = { atMs: state.nowMs + delayMs, callback };
    timers.add(timer);
    return { cancel: () => void timers.delete(timer) };
  };
  const now = () => state.nowMs;
  const scheduler = new ClientScheduler({ clock: { monotonicMs: now, wallMs: now }, timers: { after } });
  const callOf = (client: ClientId, signal = new AbortController().signal) => ({ client, context: { signal } });
  return {
    state,
    scheduler,
    after,
    /** Resolves with the time at which the work has ended. */
    work: async (client: ClientId, costMs: number, signal?: AbortSignal) =>
      scheduler.run("step", callOf(client, signal), () => (state.nowMs += costMs)),
    hold: async (kind: "command" | "longQuery", client: ClientId, work: () => Promise<void>) =>
      scheduler.run(kind, callOf(client), work),
    runTimers(): void {
      for (; timers.size > 0; state.turnCount++) {
        const next = [...timers].reduce((first, timer) => (timer.atMs < first.atMs ? timer : first));
        timers.delete(next);
        state.nowMs = Math.max(state.nowMs, next.atMs);
        next.callback();
      }
    },
  };
}

test("the only active client never waits, but yields to the event loop", async () => {
  const world = createWorld();
  const ends = Array.from({ length: 500 }, () => world.work(flooder, 2));
  const system = world.work(systemClient, 0);
  world.runTimers();
  expect([await ends.at(-1), await system]).toEqual([1000, 32]);
  expect(world.state.turnCount).toBeGreaterThan(100);
});

test.each([
  ["an account", () => flooder],
  ["many links of one account", (number: number) => linkClient(1, number, undefined)],
])("a flood by %s gets a third of the time, and delays others by at most one step", async (_name, clientOf) => {
  const world = createWorld();
  const ends = Array.from({ length: 100 }, (_, number) => world.work(clientOf(number), 20));
  const delays: Promise<number>[] = [];
  const askAt = (dueMs: number): void =>
    void world.after(Math.max(0, dueMs - world.state.nowMs), () => {
      delays.push(world.work(other, 0).then((endMs) => endMs - dueMs));
      if (dueMs < 7000) askAt(dueMs + 50);
    });
  askAt(50);
  world.runTimers();
  expect(Math.max(...(await Promise.all(delays)))).toBeLessThanOrEqual(20);
  expect(Math.round(Math.max(...(await Promise.all(ends))) / 1000)).toBe(6);
});

test.each([
  ["command", 32],
  ["longQuery", 8],
] as const)("of the kind %s, a client runs %i at once, and eight when another is active", async (kind, slotCount) => {
  const world = createWorld();
  const started: ClientId[] = [];
  const running: (() => void)[] = [];
  const begin = (client: ClientId) =>
    world.hold(kind, client, () => {
      started.push(client);
      return new Promise((resolve) => running.push(resolve));
    });
  const calls = Array.from({ length: 200 }, () => begin(flooder));
  expect(started.splice(0)).toHaveLength(slotCount);
  void begin(other);
  for (const finish of running.splice(0)) finish();
  await Promise.all(calls.slice(0, slotCount));
  expect(started).toEqual([other, ...Array.from({ length: 8 }, () => flooder)]);
});

test("a full queue refuses only the flooding client, and cancelled calls are skipped", async () => {
  const world = createWorld();
  await world.work(flooder, 100);
  const cancelled = world.work(flooder, 1000, AbortSignal.abort());
  const flood = Array.from({ length: 512 }, () => world.work(flooder, 0));
  const settled = Promise.allSettled([cancelled, ...flood]);
  expect(await world.work(other, 1)).toBe(101);
  world.runTimers();
  const refusals = (await settled).flatMap((result): unknown[] =>
    result.status === "rejected" ? [result.reason] : [],
  );
  expect(refusals).toMatchObject([{ kind: "cancelled" }, { kind: "tooBusy" }]);
});

test.each([
  [3, 0],
  [100, 240],
])("a command with %i events delays its client's next call by %i ms while others are active", async (count, ms) => {
  const world = createWorld();
  for (const atMs of [0, 100, 200]) world.after(atMs, () => void world.work(other, 0));
  await world.work(other, 0);
  world.scheduler.chargeForEvents(flooder, count);
  const next = world.work(flooder, 0);
  world.runTimers();
  expect(await next).toBe(ms);
});
