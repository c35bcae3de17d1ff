import { expect, test } from "vitest";
import { TestClock } from "../testing/test-master.ts";
import { IdentityObserver } from "./identity-observer.ts";

/** A new leader, whose log says that the machine is at the address "old". */
function leader() {
  const clock = new TestClock();
  const identities = new IdentityObserver(clock);
  identities.restart();
  const claim = (runId: string, address: string, afterMs = 0): string => {
    clock.nowMs += afterMs;
    const refusal = identities.judge({ role: "machine", id: 1, name: "m", runId, address, committedAddress: "old" });
    return refusal?.reason ?? refusal?.kind ?? "accepted";
  };
  return { clock, identities, claim };
}

test.each([
  ["another address", "new", "tooBusy"],
  ["the same address", "old", "accepted"],
])("a copy at %s is refused once the original has outlived its start", (_where, address, atFirst) => {
  const { identities, claim } = leader();
  expect([claim("a", "old"), claim("b", address, 100)]).toEqual(["accepted", atFirst]);
  // This report may have been sent by a process that has exited since.
  expect([claim("a", "old", 900), claim("b", address)]).toEqual(["accepted", atFirst]);
  expect(identities.listDuplicates()).toEqual([]);
  expect([claim("a", "old", 1000), claim("b", address)]).toEqual(["accepted", "DuplicateIdentity"]);
  expect(identities.listDuplicates()).toMatchObject([{ name: "m", address: "old", refusedAddress: address }]);
});

test("a machine that has moved waits until its old address has been silent for three seconds", () => {
  const { identities, claim } = leader();
  claim("a", "old");
  expect([claim("b", "new", 2999), claim("b", "new", 1)]).toEqual(["tooBusy", "accepted"]);
  expect(identities.listDuplicates()).toEqual([]);
});

test("a resting machine keeps its identity, and its silence counts from the moment that it is woken", () => {
  const { clock, identities, claim } = leader();
  claim("a", "old");
  identities.noteRest("machine", 1, clock.monotonicMs() + 60_000);
  expect(claim("b", "new", 30_000)).toBe("tooBusy");
  identities.noteWake();
  expect([claim("b", "new", 2999), claim("b", "new", 1)]).toEqual(["tooBusy", "accepted"]);
});

test("after an orderly stop, a machine is accepted at a new address without a wait", () => {
  const { identities, claim } = leader();
  claim("a", "old");
  expect([identities.release("machine", 1, "copy"), identities.release("machine", 1, "a")]).toEqual([false, true]);
  expect(claim("b", "new")).toBe("accepted");
});

test("a new leader prefers the committed address, even if the copy reports first", () => {
  const { claim } = leader();
  const verdicts = [claim("b", "new"), claim("a", "old", 2000), claim("b", "new")];
  expect(verdicts).toEqual(["tooBusy", "accepted", "DuplicateIdentity"]);
});

test("a copy that starts while the original is off keeps the identity", () => {
  const { identities, claim } = leader();
  const verdicts = [claim("b", "new", 3000), claim("a", "old"), claim("b", "new", 2000), claim("a", "old")];
  expect(verdicts).toEqual(["accepted", "tooBusy", "accepted", "DuplicateIdentity"]);
  // Once the copy is off and the original is back, no warning may call the original a copy.
  expect([claim("c", "old", 3000), identities.listDuplicates()]).toEqual(["accepted", []]);
});
