import { describe, expect, it } from "vitest";
import { emptyMembership } from "../core/log/entries.ts";
import type { Message } from "../core/messages.ts";
import type { RaftView } from "../core/raft-core.ts";
import type { PeerId } from "../core/types.ts";
import { Lease } from "./lease.ts";

const message = (kind: Message["kind"], fields: object = {}): Message => ({ kind, term: 5, ...fields }) as Message;

function viewOf(voters: readonly number[], fields: object = {}): RaftView {
  const membership = { ...emptyMembership, voters };
  return { role: "leader", isReadyLeader: true, term: 5, commitIndex: 9, membership, ...fields } as unknown as RaftView;
}

/** Member 1, which has sent round 1 at the time 1,000. Its promises last 100 ms. */
function begin({ view = viewOf([1, 2, 3]), isOn = true } = {}) {
  const now = { monotonicMs: 1000, wallMs: 1000 };
  const clock = { monotonicMs: () => now.monotonicMs, wallMs: () => now.wallMs };
  const lease = new Lease({ clock, self: 1 as PeerId, promiseMs: 100, isOn });
  lease.follow(view, [message("heartbeatRequest", { round: 1 })]);
  const answer = (from: number, { promiseMs = 100, round = 1, term = 5 } = {}): void => {
    lease.admit(message("heartbeatResponse", { from, round, term }), promiseMs);
    lease.follow(view, []);
  };
  const pass = (ms: number): void => {
    now.monotonicMs += ms;
    now.wallMs += ms;
  };
  return { lease, view, now, answer, pass };
}

describe("a leader's lease", () => {
  it("lasts for four fifths of a majority's promise, from the start of the round", () => {
    const { lease, answer, pass } = begin();
    expect(lease.index()).toBeUndefined();
    pass(79);
    answer(2);
    expect(lease.index()).toBe(9);
    pass(1);
    expect(lease.index()).toBeUndefined();
  });

  it.each(["monotonicMs", "wallMs"] as const)("expires when its time has passed by %s alone", (clock) => {
    const { lease, answer, now } = begin();
    answer(2);
    now[clock] += 80;
    expect(lease.index()).toBeUndefined();
  });

  it("expires when the wall clock is set back", () => {
    const { lease, answer, now } = begin();
    answer(2);
    expect(lease.index()).toBe(9);
    now.wallMs -= 1;
    expect(lease.index()).toBeUndefined();
  });

  it("ignores answers from older versions, from learners and from other terms", () => {
    const { lease, answer } = begin();
    answer(2, { promiseMs: 0 });
    answer(4);
    answer(3, { term: 4 });
    expect(lease.index()).toBeUndefined();
  });

  it("does not hold before the leader has applied an entry of its term", () => {
    const { lease, answer } = begin({ view: viewOf([1, 2, 3], { isReadyLeader: false }) });
    answer(2);
    expect(lease.index()).toBeUndefined();
  });

  it("needs a majority of the current voters, in both halves of a joint configuration", () => {
    const { lease, answer } = begin();
    answer(2);
    lease.follow(viewOf([1, 2, 3, 4]), []);
    expect(lease.index()).toBeUndefined();
    lease.follow(viewOf([], { membership: { voters: [1, 2], votersOutgoing: [1, 3, 4] } }), []);
    expect(lease.index()).toBeUndefined();
    lease.follow(viewOf([1, 2]), []);
    expect(lease.index()).toBe(9);
  });

  it("stays invalid for the rest of the term after a transfer, and needs new promises in the next term", () => {
    const { lease, view, answer } = begin();
    lease.follow(view, [message("timeoutNow"), message("heartbeatRequest", { round: 2 })]);
    answer(2, { round: 2 });
    expect(lease.index()).toBeUndefined();
    const later = viewOf([1, 2, 3], { term: 7 });
    lease.follow(later, [message("heartbeatRequest", { round: 3 })]);
    expect(lease.index()).toBeUndefined();
    lease.admit(message("heartbeatResponse", { from: 2, round: 3, term: 7 }), 100);
    lease.follow(later, []);
    expect(lease.index()).toBe(9);
  });

  it("can be turned off, except that a sole voter keeps its lease because it needs no clock", () => {
    const { lease, answer, pass } = begin({ isOn: false });
    answer(2);
    expect(lease.index()).toBeUndefined();
    lease.follow(viewOf([1]), []);
    pass(1e9);
    expect(lease.index()).toBe(9);
  });
});

describe("a follower's promise", () => {
  it("holds after a start and after a heartbeat of its term, except in a transfer", () => {
    const { lease, pass } = begin({ view: viewOf([1, 2, 3], { role: "follower", isReadyLeader: false }) });
    const mayVote = (isTransfer = false): boolean => lease.admit(message("voteRequest", { isTransfer }), 0);
    pass(99);
    expect([mayVote(), mayVote(true)]).toEqual([false, true]);
    pass(1);
    lease.admit(message("heartbeatRequest", { term: 4 }), 0);
    expect(mayVote()).toBe(true);
    lease.admit(message("heartbeatRequest"), 0);
    pass(99);
    expect(mayVote()).toBe(false);
  });
});
