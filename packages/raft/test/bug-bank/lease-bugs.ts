import type { Patch } from "@holdfast/tests-defects";
import type { PlantedBug } from "./planted-bug.ts";

const inLease = (find: string, replace: string): Patch => ({ file: "packages/raft/src/node/lease.ts", find, replace });

/** Plants a bug: a node that has just started ignores any promise that it made before the restart. */
export const noWaitAfterStart: readonly Patch[] = [
  inLease("this.#promisedMs = options.clock.monotonicMs()", "this.#promisedMs = -Infinity"),
];

/** Bugs of the leader lease. Each allows a stale read. */
export const leaseBugs: readonly PlantedBug[] = [
  {
    name: "leaseUncheckedAfterPause",
    about: "a read relies on the lease as it was at the last turn, so a paused leader keeps it",
    seenIn: "etcd raft (a lease that is counted in ticks)",
    patches: [
      inLease("this.#view = view", "this.#view = { ...view, atMs: this.#options.clock.monotonicMs() }"),
      inLease(
        "clock.monotonicMs() < this.#end.monotonicMs && this.#isInTimeByWallClock()",
        "view.atMs < this.#end.monotonicMs",
      ),
    ],
    finder: "lease",
  },
  {
    name: "leaseSurvivesSuspension",
    about: "only the monotonic clock is asked, which stands still while a machine is suspended",
    seenIn: "nobody: the trap in CLOCK_MONOTONIC",
    patches: [inLease('this.#endOfMajority(view, "wallMs")', "Infinity")],
    finder: "lease",
  },
  {
    name: "leaseOutlivesHandover",
    about: "reads are served from a lease after a hand-over was requested",
    seenIn: "etcd raft #99, openraft #1747",
    patches: [inLease('message.kind === "timeoutNow"', "false")],
    finder: "lease",
  },
  {
    name: "leaseFromAnswer",
    about: "a lease counts from the answer's arrival instead of the round's start",
    seenIn: "etcd raft #166 (leases longer than the followers' patience)",
    patches: [
      inLease(
        "this.#rounds.findLast((sent) => sent.round === round)?.start",
        "{ monotonicMs: this.#options.clock.monotonicMs(), wallMs: this.#options.clock.wallMs() }",
      ),
    ],
    finder: "lease",
  },
  {
    name: "leaseTooLong",
    about: "a lease lasts twice as long as the followers' promise",
    seenIn: "etcd raft #166",
    patches: [inLease("promiseMs * reliedShare", "promiseMs * 2")],
    finder: "lease",
  },
  {
    name: "loyaltyForgotten",
    about: "who has just started votes although it may have promised to follow a leader that reads on a lease",
    seenIn: "§6.4.1 read carelessly",
    patches: noWaitAfterStart,
    finder: "script",
  },
];
