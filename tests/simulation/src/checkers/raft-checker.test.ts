import { describe, expect, it } from "vitest";
import { type MasterView, RaftChecker } from "./raft-checker.ts";

const view = (changes: Partial<MasterView>): MasterView => ({
  name: "master-1",
  isLeader: false,
  term: 1,
  leaderId: undefined,
  appliedIndex: 0,
  digest: "",
  commitIndex: 0,
  isMember: true,
  startCount: 1,
  ...changes,
});

describe("the checker of masters detects", () => {
  it("two leaders of one term", () => {
    const checker = new RaftChecker();
    checker.observe(view({ isLeader: true, term: 3 }));
    checker.observe(view({ name: "master-2", isLeader: true, term: 3 }));
    expect(checker.violations).toEqual(["term 3 has two leaders: master-1 and master-2"]);
  });
  it("a master that follows the leader of another term", () => {
    const checker = new RaftChecker();
    checker.observe(view({ term: 2, leaderId: 1 }));
    checker.observe(view({ name: "master-2", term: 3, leaderId: 2 }));
    checker.observe(view({ name: "master-3", term: 3, leaderId: 1 }));
    expect(checker.violations).toEqual(["master-3 follows 1 in term 3, which 2 leads"]);
  });
  it("two states at one index", () => {
    const checker = new RaftChecker();
    checker.observe(view({ appliedIndex: 5, commitIndex: 5, digest: "aa" }));
    checker.observe(view({ name: "master-2", appliedIndex: 5, commitIndex: 5, digest: "bb" }));
    expect(checker.violations).toEqual(["at index 5 master-2 has another state than master-1"]);
  });
  it("indexes that decrease while the process lives, but not after a restart", () => {
    const checker = new RaftChecker();
    checker.observe(view({ commitIndex: 9 }));
    checker.observe(view({ commitIndex: 4, startCount: 2 }));
    expect(checker.violations).toEqual([]);
    checker.observe(view({ commitIndex: 3, startCount: 2 }));
    expect(checker.violations).toEqual(["commitIndex of master-1 fell from 4 to 3"]);
  });
  it("state beyond the commit index, but not of a master that has lost its log", () => {
    const checker = new RaftChecker();
    for (const isMember of [false, true]) {
      checker.observe(view({ appliedIndex: 7, isMember }));
      checker.observe(view({ appliedIndex: 7, isMember }));
      expect(checker.violations.length).toBe(isMember ? 1 : 0);
    }
  });
});
