import { expect, test } from "vitest";
import { electionText, quorumOf } from "./masters.ts";

const master = (role: string, isLearner = false) => ({ role, isLearner });

test.each([
  [
    [master("leader"), master("follower"), master("follower")],
    "ok",
    "3 of 3 voting masters are online. The cluster can survive the loss of 1 master.",
  ],
  [[master("leader"), master("follower"), master("unreachable")], "warn", "If one more fails, the cluster stops."],
  [[master("leader"), master("follower"), master("follower"), master("follower")], "ok", "the loss of 1 master."],
  [[master("leader"), master("unreachable", true)], "warn", "the only voting master"],
])("only voting masters that are online count towards fault tolerance: %#", (masters, tone, text) => {
  expect(quorumOf(masters)).toEqual({ tone, text: expect.stringContaining(text) as string });
});

test("the reason for an election names the previous leader, even if it was removed, and is never guessed", () => {
  const masters = [1, 2].map((masterId) => ({ masterId, name: `m${masterId}` }));
  const why = (cause: string, previousLeaderId: number) =>
    electionText({ masterId: 1, name: "m1", election: { cause, previousLeaderId, atMs: 1 } }, masters);
  expect(why("timeout", 2)).toBe("m2 stopped responding.");
  expect(why("timeout", 1)).toContain("elected again");
  expect(why("transfer", 7)).toContain("master-7 transferred leadership");
  expect(electionText({ masterId: 1, name: "m1" }, masters)).toContain("unknown");
});
