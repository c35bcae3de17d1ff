import { setImmediate as nextTurn } from "node:timers/promises";
import { machineChanged } from "@holdfast/domain/cluster";
import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { silentLogger } from "@holdfast/observability";
import { expect, it, onTestFinished } from "vitest";
import { applyWithoutLog } from "../recovery/offline-master.ts";
import { machineWithId } from "../testing/machine-row.ts";
import { TestMaster } from "../testing/test-master.ts";
import { mayRevoke, RevocationTracker } from "./revocations.ts";

/** A leader whose cluster has machines with one master each. `fireTimers` lets all timeouts pass. */
async function leaderOf(machineCount: number) {
  const { store, clock, stateMachine: machine } = new TestMaster();
  const joins = Array.from({ length: machineCount }, (_, at) => machineChanged(machineWithId(at + 1), "joined"));
  for (const events of [new DomainWorld().history, joins]) await applyWithoutLog({ store, machine }, events, 1);
  const callbacks: (() => void)[] = [];
  const after = (_delayMs: number, callback: () => void) => {
    callbacks.push(callback);
    return { cancel: () => undefined };
  };
  const fireTimers = () => {
    clock.nowMs += 3000;
    for (const callback of callbacks.splice(0)) callback();
  };
  const tracker = new RevocationTracker({ store, clock, timers: { after }, logger: silentLogger });
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const report = (machineId: number, lackingCount: number) =>
    tracker.awaitRevocation(machineId, machine.appliedIndex() - lackingCount, stopping.signal);
  return { tracker, report, fireTimers };
}

const isDone = (work: Promise<void>) => Promise.race([work.then(() => true), nextTurn(false)]);

it("wakes the machines, and acknowledges a revocation when most of them have recorded it", async () => {
  const { tracker, report } = await leaderOf(3);
  const waiting = report(1, 1);
  expect(await isDone(waiting)).toBe(false);
  const revocation = tracker.untilRecorded();
  expect([await isDone(waiting), await isDone(report(2, 1))]).toEqual([true, true]);
  expect([await isDone(report(1, 0)), await isDone(revocation)]).toEqual([false, false]);
  expect([await isDone(report(3, 0)), await isDone(revocation)]).toEqual([false, true]);
});

it("stops waiting for a machine that records nothing, until it makes progress again", async () => {
  const { tracker, report, fireTimers } = await leaderOf(1);
  const revocation = tracker.untilRecorded();
  expect(await isDone(revocation)).toBe(false);
  fireTimers();
  expect([await isDone(revocation), await isDone(tracker.untilRecorded())]).toEqual([true, true]);
  await report(1, 1);
  expect(await isDone(tracker.untilRecorded())).toBe(false);
});

it("does not wait in a cluster without supervisors", async () => {
  expect(await isDone((await leaderOf(0)).tracker.untilRecorded())).toBe(true);
});

it("treats a change of the mail server as a revocation, because the former server could read reset links", () => {
  expect(mayRevoke(new DomainWorld().tables, { kind: "setMailServer" }, [])).toBe(true);
});
