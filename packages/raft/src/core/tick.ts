import { beginElection, checkQuorum } from "./election.ts";
import type { Tick } from "./input.ts";
import { expireProposals } from "./proposal-outcome.ts";
import { beginRound, expireForwardedReads } from "./read-index.ts";
import { becomeFollower } from "./role-change.ts";
import { isPromotable, emitEvent, type RaftState } from "./state.ts";
import { abortTransfer, sendTimeoutNow } from "./transfer.ts";
import { nobody, type PeerId } from "./types.ts";

/** Advances all timeouts. */
export function onTick(state: RaftState, { isBound = false, extensionTicks = 0 }: Tick): void {
  state.tick++;
  state.extensionTicks = extensionTicks;
  expireProposals(state);
  expireForwardedReads(state);
  const isStalled = noticeStall(state);
  if (state.role === "leader") tickLeader(state, isStalled);
  else tickFollower(state, { isStalled, isBound });
}

/** Returns the ticks until the next heartbeat, quorum check or election, assuming that no message arrives. */
export function ticksToTimeout(state: RaftState): number {
  const { config, electionElapsed, heartbeatElapsed } = state;
  if (state.role === "leader")
    return Math.min(config.heartbeatTicks - heartbeatElapsed, config.electionTicks - electionElapsed);
  return isPromotable(state) ? Math.max(1, ticksToElection(state)) : Number.POSITIVE_INFINITY;
}

function ticksToElection(state: RaftState): number {
  return state.randomizedElectionTicks + state.extensionTicks - state.electionElapsed;
}

/** Returns whether a write takes too long, and reports it once. */
function noticeStall(state: RaftState): boolean {
  const oldest = state.openPersists[0];
  const limit = state.config.persistStallTicks;
  const ticks = oldest === undefined ? 0 : state.tick - oldest.givenAtTick;
  const isStalled = limit > 0 && ticks >= limit + state.extensionTicks;
  if (isStalled && !state.isDiskStallReported) emitEvent(state, { kind: "diskStalled", ticks });
  state.isDiskStallReported = isStalled;
  return isStalled;
}

function tickFollower(state: RaftState, { isStalled, isBound }: { isStalled: boolean; isBound: boolean }): void {
  state.electionElapsed++;
  if (ticksToElection(state) > 0 || isBound || !isPromotable(state)) return;
  state.electionElapsed = 0;
  // A node whose disk hangs could not store its own vote.
  if (!isStalled) beginElection(state, "timeout");
}

function tickLeader(state: RaftState, isStalled: boolean): void {
  if (isStalled) {
    stepDownForDisk(state);
    return;
  }
  state.heartbeatElapsed++;
  state.electionElapsed++;
  if (state.electionElapsed >= state.config.electionTicks) {
    state.electionElapsed = 0;
    if (state.config.switches.checkQuorum && !checkQuorum(state)) becomeFollower(state, state.term, nobody);
    if (state.role === "leader" && state.transferee !== nobody) abortTransfer(state);
  }
  if (state.role !== "leader" || state.heartbeatElapsed < state.config.heartbeatTicks) return;
  state.heartbeatElapsed = 0;
  beginRound(state);
}

/** A leader whose disk hangs transfers its leadership to the most up-to-date active voter (hashicorp #503). */
function stepDownForDisk(state: RaftState): void {
  let best: { readonly id: PeerId; readonly match: number } | undefined;
  for (const id of state.membership.voters) {
    const progress = state.progress.get(id);
    if (id === state.config.id || progress === undefined || !progress.isActive) continue;
    if (best === undefined || progress.match > best.match) best = { id, match: progress.match };
  }
  if (best !== undefined) sendTimeoutNow(state, best.id);
  becomeFollower(state, state.term, nobody);
}
