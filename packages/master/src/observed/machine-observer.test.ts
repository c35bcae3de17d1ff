import { expect, test } from "vitest";
import { TestClock } from "../testing/test-master.ts";
import { MachineObserver } from "./machine-observer.ts";

function restingMachine() {
  const clock = new TestClock();
  const nodes = { areDown: false };
  const machines = new MachineObserver(clock, () => nodes.areDown);
  machines.note(1, undefined);
  machines.noteRest(1, clock.monotonicMs() + 60_000);
  const livenessAfter = (ms: number): string => {
    clock.nowMs += ms;
    return machines.livenessOf(1);
  };
  return { machines, nodes, livenessAfter };
}

test("the silence of a resting machine counts from the end of its rest", () => {
  const { livenessAfter } = restingMachine();
  expect([livenessAfter(70_000), livenessAfter(1)]).toEqual(["live", "away"]);
});

test("a resting machine whose nodes are all down is offline until it reports", () => {
  const { machines, nodes, livenessAfter } = restingMachine();
  nodes.areDown = true;
  expect(livenessAfter(0)).toBe("away");
  machines.note(1, undefined);
  expect(livenessAfter(0)).toBe("live");
});
