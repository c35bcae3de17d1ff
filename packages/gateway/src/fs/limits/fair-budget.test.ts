import { accountClient, linkClient, type ClientId } from "@holdfast/base";
import { createMetrics } from "@holdfast/observability";
import { createSimWorld } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { expect, test } from "vitest";
import { FairBudget, type FairBudgetLimits, type Lease } from "./fair-budget.ts";
import { limitCounters } from "./limit-metrics.ts";

const turns = async (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const never = new AbortController().signal;
const [ada, bob] = [accountClient(1), accountClient(2)];
const visitor = (linkId: number, host: number) => linkClient(1, linkId, `203.0.113.${host}`);

function start(limits: Partial<FairBudgetLimits> = {}, isRestricted?: () => boolean) {
  const world = createSimWorld(3);
  const { clock, timers } = world.machine("gateway").startProcess();
  const budget = new FairBudget(
    { capacity: 100, waitingMax: 100, waitMsMax: 30_000, ...limits },
    { clock, timers, counters: limitCounters(createMetrics(), "upload_memory"), isRestricted },
  );
  const reclaimed: ClientId[] = [];
  /** Takes slots until the client's share is used up, and returns their number. */
  const fill = (client: ClientId, stalledMs = 0): number => {
    for (let count = 0; ; count++) {
      const before = budget.held;
      const gone = new AbortController();
      const reclaimable = { stalledMs: () => stalledMs, onReclaimed: () => void reclaimed.push(client) };
      budget.acquire(client, 1, gone.signal, reclaimable).catch(() => undefined);
      gone.abort();
      if (budget.held === before) return count;
    }
  };
  const ask = (client: ClientId, amount = 1) =>
    budget.acquire(client, amount, never).then(
      () => "admitted",
      (thrown: { kind: string }) => thrown.kind,
    );
  return { world, budget, fill, ask, reclaimed };
}

test("the capacity is never exceeded, every request is eventually admitted, and everything is released", async () => {
  const request = fc.record({
    client: fc.constantFrom(ada, bob, visitor(1, 1), visitor(1, 2), visitor(2, 1)),
    amount: fc.nat(150),
    isAborted: fc.boolean(),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(request, { maxLength: 30 }), async (requests) => {
      const { budget } = start();
      const admitted: Lease[] = [];
      const aborts: AbortController[] = [];
      const all = requests.map(async ({ client, amount, isAborted }) => {
        const abort = new AbortController();
        if (isAborted) aborts.push(abort);
        try {
          admitted.push(await budget.acquire(client, amount, abort.signal));
        } catch (thrown) {
          expect([thrown, isAborted]).toMatchObject([{ kind: "cancelled" }, true]);
        }
      });
      await turns();
      for (const abort of aborts) abort.abort();
      for (;;) {
        await turns();
        const next = admitted.shift();
        if (next === undefined) break;
        expect(budget.held).toBeLessThanOrEqual(100);
        next.release();
        next.release();
      }
      await Promise.all(all);
      expect(budget.held).toBe(0);
    }),
  );
});

test("an account gets half of the budget, a link a third and a visitor a quarter, and all links together at most half", () => {
  expect(start({ capacity: 192 }).fill(ada)).toBe(95);
  const { fill, budget } = start({ capacity: 192 });
  expect(fill(visitor(1, 1))).toBe(47);
  expect(fill(visitor(1, 2))).toBe(63 - 47);
  for (let linkId = 2; linkId < 9; linkId++) fill(visitor(linkId, 1));
  expect(budget.held).toBe(95);
  expect(fill(ada)).toBe(48);
});

test("a full queue refuses the client that has filled it, and a wait ends at its deadline", async () => {
  const { world, budget, ask } = start({ waitingMax: 4, waitMsMax: 1000 });
  const lease = budget.tryAcquire(ada, 100);
  const waiting = [ask(ada), ask(ada)];
  expect(await ask(ada)).toBe("tooBusy");
  await world.runFor(500);
  const other = ask(bob);
  expect(await world.settle(Promise.all(waiting), 600)).toEqual(["tooBusy", "tooBusy"]);
  lease?.release();
  expect(await other).toBe("admitted");
  await expect(budget.acquire(ada, 1, AbortSignal.abort())).rejects.toMatchObject({ kind: "cancelled" });
});

test("a stalled transfer is not reclaimed until a request is waiting", async () => {
  const { world, fill, ask, reclaimed } = start();
  fill(ada, 60_000);
  await world.runFor(60_000);
  expect(reclaimed).toEqual([]);
  expect(await world.settle(ask(ada), 3000)).toBe("admitted");
  expect(reclaimed).toEqual([ada]);
});

test("a client cannot displace its own active transfers, or the stalled transfer of a client that holds less", async () => {
  const { world, budget, fill, ask, reclaimed } = start();
  await budget.acquire(bob, 1, never, { stalledMs: () => 60_000, onReclaimed: () => void reclaimed.push(bob) });
  fill(ada);
  expect(await world.settle(ask(ada), 31_000)).toBe("tooBusy");
  expect(reclaimed).toEqual([]);
});

test("clients that fill the budget together make room for a new client, even if their transfers are active", async () => {
  const { world, budget, fill, ask, reclaimed } = start();
  for (let userId = 10; budget.held < 100; userId++) fill(accountClient(userId));
  expect(await world.settle(ask(ada), 7000)).toBe("admitted");
  expect(reclaimed).toEqual([accountClient(10)]);
});

test("two visitors cannot block a third visitor of the same link", async () => {
  const { world, fill, ask, reclaimed } = start();
  for (const host of [1, 2]) fill(visitor(1, host));
  expect(await world.settle(ask(visitor(1, 3)), 7000)).toBe("admitted");
  expect(reclaimed).toEqual([visitor(1, 1)]);
});

test("a restricted budget grants a quarter of its capacity, and nothing for optional uses", async () => {
  let isRestricted = true;
  const { world, budget, ask } = start({}, () => isRestricted);
  expect(budget.tryAcquire(ada, 1)).toBeUndefined();
  expect(await ask(ada, 20)).toBe("admitted");
  const waiting = ask(bob, 20);
  expect(budget.held).toBe(20);
  isRestricted = false;
  await world.runFor(1000);
  expect(await waiting).toBe("admitted");
});
