import { hourMs } from "@holdfast/base";
import { expect, it } from "vitest";
import { UnlockObserver } from "./unlock-observer.ts";

function observe() {
  const time = { monotonicMs: 0, wallMs: 0 };
  const observer = new UnlockObserver({ monotonicMs: () => time.monotonicMs, wallMs: () => time.wallMs });
  observer.notePresence(1, { runId: 1, isStopping: false });
  return { time, observer };
}

it("measures how long a machine was offline with whichever clock has advanced more", () => {
  const { time, observer } = observe();
  Object.assign(time, { monotonicMs: 6000, wallMs: hourMs });
  expect(observer.presenceOf(1)).toEqual({ offlineMs: hourMs, isRunning: false });
  time.wallMs = -hourMs;
  expect([observer.presenceOf(1).offlineMs, observer.presenceOf(2).offlineMs]).toEqual([6000, undefined]);
});

it("approves only the address that is waiting, and only until the machine runs again", () => {
  const { observer } = observe();
  for (const address of ["own", "thief"]) observer.noteRequest(1, address, "waiting");
  expect([observer.approve(1, "own"), observer.approve(1, "other")]).toEqual([true, false]);
  expect([observer.isApproved(1, "own"), observer.isApproved(1, "thief")]).toEqual([true, false]);
  expect(observer.listWaiting().map(({ address }) => address)).toEqual(["thief"]);
  observer.notePresence(1, { runId: 2, isStopping: false });
  expect([observer.isApproved(1, "own"), observer.listWaiting()]).toEqual([false, []]);
});

it("tells a copy of a running machine from a quick reboot", () => {
  const addresses = [1, 2].map((runId) => {
    const { time, observer } = observe();
    observer.noteRequest(1, "asking", "refused");
    time.monotonicMs = 2000;
    return observer.notePresence(1, { runId, isStopping: false });
  });
  expect(addresses).toEqual([{ address: "asking", wasGranted: false }, undefined]);
});

it("does not report a copy as refused if it received the secret while the machine was silent", () => {
  const { time, observer } = observe();
  observer.noteRequest(1, "other", "refused");
  for (const answer of ["granted", "refused"] as const) observer.noteRequest(1, "thief", answer);
  time.monotonicMs = 9000;
  expect(observer.notePresence(1, { runId: 1, isStopping: false })).toEqual({ address: "thief", wasGranted: true });
});
