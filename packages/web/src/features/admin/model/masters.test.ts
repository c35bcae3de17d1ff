import { expect, test } from "vitest";
import { electionText, quorumOf } from "./masters.ts";

const master = (role: string, isLearner = false) => ({ role, isLearner });

test.each([
  [
    [master("leader"), master("follower"), master("follower")],
    "ok",
    "3 of 3 masters with a vote answer. 1 master can fail.",
  ],
  [[master("leader"), master("follower"), master("unreachable")], "warn", "If one more fails, the cluster stops."],
  [[master("leader"), master("follower"), master("follower"), master("follower")], "ok", "1 master can fail."],
  [[master("leader"), master("unreachable", true)], "warn", "the only master with a vote"],
])("only masters with a vote that answer count for what can fail: %#", (masters, tone, text) => {
  expect(quorumOf(masters)).toEqual({ tone, text: expect.stringContaining(text) as string });
});

test("an election names the previous leader, also one that has left, and is not guessed", () => {
  const masters = [1, 2].map((masterId) => ({ masterId, name: `m${masterId}` }));
  const why = (cause: string, previousLeaderId: number) =>
    electionText({ masterId: 1, name: "m1", election: { cause, previousLeaderId, atMs: 1 } }, masters);
  expect(why("timeout", 2)).toBe("m2 stopped answering.");
  expect(why("timeout", 1)).toContain("elected again");
  expect(why("transfer", 7)).toContain("master-7 handed over");
  expect(electionText({ masterId: 1, name: "m1" }, masters)).toContain("unknown");
});
