import { expect, test } from "vitest";
import { AgreedRest, MachineRest, untilRestTickMs } from "./rest.ts";

function restingMachine() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const rest = new MachineRest(clock, 0);
  const awakeMs = (): number => {
    const startMs = clock.nowMs;
    while (!rest.isResting) clock.nowMs += 500;
    return clock.nowMs - startMs;
  };
  return { clock, rest, awakeMs };
}

test.each([
  [1, 1000],
  [3, 3000],
  [1000, 30_000],
])("%i requests keep a machine awake for %i ms", (count, expectedMs) => {
  const { rest, awakeMs } = restingMachine();
  for (let number = 0; number < count; number++) rest.noteWork();
  expect(awakeMs()).toBe(expectedMs);
});

test("a client that polls wakes a machine each time, but never makes it busy", () => {
  const { clock, rest } = restingMachine();
  const wereBusy: boolean[] = [];
  let wakeCount = 0;
  rest.onWake(() => wakeCount++);
  for (; clock.nowMs < 60_000; clock.nowMs += 2000) {
    rest.noteWork();
    wereBusy.push(rest.isBusy);
  }
  expect([wakeCount, wereBusy.includes(true)]).toEqual([30, false]);
  rest.keepAwake(11_000);
  clock.nowMs += 10_000;
  expect(rest.isBusy).toBe(true);
});

test("a role rests only while its machine does and the others agree, and hears of either end", () => {
  const { clock, rest, awakeMs } = restingMachine();
  using role = new AgreedRest(clock, rest);
  let wakeCount = 0;
  role.onWake(() => wakeCount++);
  expect(role.isResting).toBe(false);
  role.setAgreed(true);
  rest.noteWork();
  expect([role.isResting, wakeCount]).toEqual([false, 1]);
  awakeMs();
  expect(role.isResting).toBe(true);
  role.setAgreed(false);
  expect([role.isResting, wakeCount]).toEqual([false, 2]);
});

test("a timer that has fired a little early does not fire twice for one moment", () => {
  const delaysMs = [3000, 4998, 5000].map((nowMs) => untilRestTickMs({ wallMs: () => nowMs }, 5000));
  expect(delaysMs).toEqual([2000, 5002, 5000]);
});
