import { broadcastHeartbeat, onHeartbeatResponse } from "./heartbeat.ts";
import type { HeartbeatResponse, ReadIndexRequest, ReadIndexResponse } from "./messages.ts";
import { emptyReads, header, knownLeader, send, type ReadOrigin, type RaftState } from "./state.ts";
import { nobody, type LogIndex, type PeerId } from "./types.ts";

/** The caller requests a read index. */
export function onRead(state: RaftState, ref: number): void {
  const { reads, config } = state;
  const waiting = reads.waiting.length + reads.postponed.length + reads.forwarded.length;
  if (waiting >= config.waitingReadsMax) {
    state.outbox.replies.push({ ref, kind: "overloaded" });
  } else if (state.role === "leader") {
    serve(state, { ref });
  } else if (config.switches.forwardReads && state.leader !== nobody) {
    reads.forwarded.push({ ref, sentAtTick: state.tick });
    send(state, { ...header(state, state.leader), kind: "readIndexRequest", request: ref });
  } else {
    state.outbox.replies.push({ ref, kind: "notLeader", leader: knownLeader(state) });
  }
}

/** A peer requests a read index. Only a leader answers; otherwise the peer's request times out. */
export function onReadIndexRequest(state: RaftState, request: ReadIndexRequest): void {
  const isFull = state.reads.waiting.length + state.reads.postponed.length >= state.config.waitingReadsMax;
  if (state.role !== "leader" || isFull) return;
  serve(state, { from: request.from, request: request.request });
}

/** Handles the leader's answer to a forwarded read. */
export function onReadIndexResponse(state: RaftState, response: ReadIndexResponse): void {
  const { reads } = state;
  const position = reads.forwarded.findIndex((read) => read.ref === response.request);
  if (position < 0) return;
  reads.forwarded.splice(position, 1);
  state.outbox.replies.push({ ref: response.request, kind: "readable", index: response.index });
}

/** Handles the answer to a heartbeat, and answers reads whose round is confirmed by a quorum. */
export function onReadRound(state: RaftState, response: HeartbeatResponse): void {
  if (onHeartbeatResponse(state, response)) releaseReads(state);
}

/** Starts a heartbeat round. If the leader is the only voter, the round is confirmed immediately. */
export function beginRound(state: RaftState): void {
  const before = state.reads.confirmedRound;
  broadcastHeartbeat(state);
  if (state.reads.confirmedRound > before) releaseReads(state);
}

/** Answers the reads whose round is confirmed, and starts a new round if other reads are still waiting. */
function releaseReads(state: RaftState): void {
  const { reads } = state;
  const isReady = (round: number): boolean => round <= reads.confirmedRound;
  for (const read of reads.waiting) if (isReady(read.round)) answer(state, read.origin, read.index);
  reads.waiting = reads.waiting.filter((read) => !isReady(read.round));
  const isRoundOpen = reads.confirmedRound < reads.round;
  if (!isRoundOpen && reads.waiting.length > 0) beginRound(state);
}

/**
 * Answers the reads that were postponed until this leader had committed an entry in its own term. Before that point,
 * the leader's commit index may not cover everything that earlier leaders committed (§6.4 step 1).
 */
export function servePostponedReads(state: RaftState): void {
  const { postponed } = state.reads;
  if (postponed.length === 0 || !hasCommittedInTerm(state)) return;
  state.reads.postponed = [];
  for (const origin of postponed) serve(state, origin);
}

/** Fails all pending reads because this node is no longer the leader. Callers can retry them on another node. */
export function dropReads(state: RaftState, leader: PeerId | undefined): void {
  const { reads } = state;
  for (const origin of [...reads.waiting.map((read) => read.origin), ...reads.postponed]) {
    if ("ref" in origin) state.outbox.replies.push({ ref: origin.ref, kind: "notLeader", leader });
  }
  for (const read of reads.forwarded) state.outbox.replies.push({ ref: read.ref, kind: "unknown" });
  state.reads = emptyReads(reads.round);
}

/** Ends forwarded reads whose answer was lost. */
export function expireForwardedReads(state: RaftState): void {
  const { forwarded } = state.reads;
  const isLate = (sentAtTick: number): boolean => state.tick - sentAtTick >= state.config.resolveTicks;
  if (!forwarded.some((read) => isLate(read.sentAtTick))) return;
  for (const read of forwarded) {
    if (isLate(read.sentAtTick)) state.outbox.replies.push({ ref: read.ref, kind: "unknown" });
  }
  state.reads.forwarded = forwarded.filter((read) => !isLate(read.sentAtTick));
}

/**
 * Answers a read on the leader as soon as that is safe. A heartbeat round that began before the read cannot prove that
 * this node was still the leader when the read arrived, so the read waits for the next round.
 */
function serve(state: RaftState, origin: ReadOrigin): void {
  const { reads, membership } = state;
  const isSingle = membership.voters.length === 1 && membership.votersOutgoing.length === 0;
  const isAlone = isSingle && membership.voters[0] === state.config.id;
  if (!hasCommittedInTerm(state)) {
    reads.postponed.push(origin);
  } else if (isAlone) {
    answer(state, origin, state.log.committed);
  } else {
    const isRoundOpen = reads.confirmedRound < reads.round;
    reads.waiting.push({ origin, index: state.log.committed, round: reads.round + 1 });
    if (!isRoundOpen) beginRound(state);
  }
}

function answer(state: RaftState, origin: ReadOrigin, index: LogIndex): void {
  if ("ref" in origin) state.outbox.replies.push({ ref: origin.ref, kind: "readable", index });
  else send(state, { ...header(state, origin.from), kind: "readIndexResponse", request: origin.request, index });
}

function hasCommittedInTerm(state: RaftState): boolean {
  return state.log.termAt(state.log.committed) === state.term;
}
