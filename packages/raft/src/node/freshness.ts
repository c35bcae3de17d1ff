import type { Clock } from "@holdfast/runtime";
import type { Message } from "../core/messages.ts";
import type { RaftView } from "../core/raft-core.ts";
import type { LogIndex, Term } from "../core/types.ts";
import type { AppliedIndex } from "./applied-index.ts";
import type { RaftSettings } from "./settings.ts";

/** The number of heartbeats to remember. A leader without a lease sends one for every batch of reads. */
const heartbeatsMax = 256;

/**
 * Estimates whether this node's state is recent. Every heartbeat names the leader's commit index, so a follower that
 * has applied that index is no further behind than the heartbeat is old.
 */
export class Freshness {
  readonly #clock: Clock;
  readonly #applied: AppliedIndex;
  readonly #ageMsMax: number;
  /** The latest heartbeats, oldest first. */
  readonly #heartbeats: { readonly term: Term; readonly commitIndex: LogIndex; readonly atMs: number }[] = [];

  constructor(clock: Clock, applied: AppliedIndex, settings: RaftSettings) {
    this.#clock = clock;
    this.#applied = applied;
    this.#ageMsMax = settings.electionTicksMin * settings.tickMs + settings.followerApplyDelayMsMax;
  }

  /** Call this for every message that arrives. */
  noteMessage(message: Message): void {
    if (message.kind !== "heartbeatRequest") return;
    this.#heartbeats.push({ term: message.term, commitIndex: message.commit.index, atMs: this.#clock.monotonicMs() });
    if (this.#heartbeats.length > heartbeatsMax) this.#heartbeats.shift();
  }

  /** See `RaftNode.isCurrent`. */
  isCurrent(view: RaftView): boolean {
    if (view.role === "leader") return view.isReadyLeader && !view.isQuorumOverdue;
    const reached = this.#heartbeats.findLast(
      ({ term, commitIndex }) => term === view.term && commitIndex <= this.#applied.value,
    );
    return reached !== undefined && this.#clock.monotonicMs() - reached.atMs <= this.#ageMsMax;
  }
}
