import { broadcastAppend, sendAllAppends, sendAppend, sendAppendWithEntries, sendSnapshot } from "./append-sender.ts";
import { advanceCommit } from "./commit.ts";
import { appendWithGaps, rebuildMembership } from "./log-repair.ts";
import type { EntryId } from "./log/entries.ts";
import type { AppendRequest, AppendResponse } from "./messages.ts";
import type { Progress } from "./progress.ts";
import { header, sendAfterPersist, emitEvent, type RaftState } from "./state.ts";
import { sendTimeoutNow } from "./transfer.ts";
import type { LogIndex, PeerId } from "./types.ts";

/** Handles AppendEntries on a follower (§3.5). The logs must agree directly before the new entries. */
export function onAppendRequest(state: RaftState, request: AppendRequest): void {
  const { log } = state;
  const answer = { ...header(state, request.from), kind: "appendResponse" } as const;
  if (log.missing.length > 0) {
    const index = appendWithGaps(state, request);
    // The last gap may have been removed together with conflicting entries.
    if (log.isWhole) rebuildMembership(state);
    if (index === undefined) return;
    learnCommit(state, Math.min(request.commit, index) as LogIndex);
    sendAfterPersist(state, { ...answer, index });
    return;
  }
  if (request.previous.index < log.committed) {
    sendAfterPersist(state, { ...answer, index: log.committed });
    return;
  }
  if (!log.holds(request.previous) || (request.previous.index === 0 && lacksConfiguration(state))) {
    sendAfterPersist(state, { ...answer, index: request.previous.index, hint: hintFor(state, request.previous) });
    return;
  }
  const firstNew = log.findNew(request.entries);
  if (firstNew !== undefined && firstNew.index <= log.committed) {
    emitEvent(state, { kind: "inputDropped", reason: `append from ${request.from} contradicts a committed entry` });
    return;
  }
  if (firstNew !== undefined) {
    log.write(request.entries.slice(firstNew.index - request.previous.index - 1));
  }
  const last = (request.previous.index + request.entries.length) as LogIndex;
  learnCommit(state, Math.min(request.commit, last) as LogIndex);
  sendAfterPersist(state, { ...answer, index: last });
}

function learnCommit(state: RaftState, commit: LogIndex): void {
  if (commit > state.log.committed) state.log.committed = commit;
}

/**
 * Whether this node has no configuration yet. The founding configuration precedes the first log entry, so a new member
 * can receive it only in a snapshot. If the member accepted entries without that configuration, it would form a group
 * of its own.
 */
function lacksConfiguration(state: RaftState): boolean {
  const founding = state.membershipHistory[0];
  return state.log.start.index === 0 && founding?.membership.voters.length === 0;
}

/** Returns the newest entry where the leader's log may agree. Skips whole terms instead of single entries (§3.5). */
function hintFor(state: RaftState, refused: EntryId): EntryId {
  const from = Math.min(refused.index, state.log.lastIndex) as LogIndex;
  return state.log.findAgreement(from, refused.term);
}

/** Handles a response to AppendEntries on the leader. The leader's own log acknowledges its writes in the same way. */
export function onAppendResponse(state: RaftState, response: AppendResponse): void {
  const progress = state.progress.get(response.from);
  if (progress === undefined) return;
  progress.isActive = true;
  if (response.hint !== undefined) {
    const refusal = { from: response.from, progress, index: response.index, hint: response.hint };
    if (response.hasLost === true) onLoss(state, refusal);
    else onRefusal(state, refusal);
    return;
  }
  if (response.index > state.log.lastIndex) {
    emitEvent(state, { kind: "inputDropped", reason: `peer ${response.from} acknowledges more than there is` });
    return;
  }
  const isProbed = progress.match === response.index && progress.state === "probe";
  if (progress.acknowledge(response.index) || isProbed) onProgress(state, response, progress);
}

interface Refusal {
  readonly from: PeerId;
  readonly progress: Progress;
  readonly index: LogIndex;
  readonly hint: EntryId;
}

/** The member's disk has lost entries, so the leader sends them again. */
function onLoss(state: RaftState, { from, progress, index, hint }: Refusal): void {
  if (progress.state === "snapshot" || (progress.state === "probe" && progress.next - 1 !== index)) return;
  // The member's log may have been longer than the leader's.
  const shared = Math.min(hint.index, state.log.lastIndex) as LogIndex;
  const agreed = hint.term > 0 ? state.log.findAgreement(shared, hint.term).index : shared;
  progress.forgetAfter(agreed);
  sendAppendWithEntries(state, from);
}

function onRefusal(state: RaftState, refusal: Refusal): void {
  const { progress, hint } = refusal;
  // If a member rejects an append at the very start of the log, it has no configuration yet and needs a snapshot.
  if (refusal.index === 0) {
    if (progress.match === 0 && progress.state !== "snapshot") sendSnapshot(state, refusal.from, progress);
    return;
  }
  const guess = hint.term > 0 ? state.log.findAgreement(hint.index, hint.term).index : hint.index;
  if (!progress.stepBack(refusal.index, guess)) return;
  if (progress.state === "replicate") progress.becomeProbe();
  sendAppend(state, refusal.from);
}

/** Handles an acknowledgement: advances the commit index, and sends the member as many new entries as it can accept. */
function onProgress(state: RaftState, response: AppendResponse, progress: Progress): void {
  const { from } = response;
  const isOwn = from === state.config.id;
  if (progress.state === "probe") {
    progress.becomeReplicate();
  } else if (progress.state === "snapshot") {
    // It does not matter which snapshot the member installed, as long as the leader's log has the entries after it.
    if (progress.match + 1 >= state.log.firstIndex) progress.becomeReplicate();
  } else {
    progress.inflights.freeThrough(response.index);
  }
  if (advanceCommit(state)) broadcastAppend(state);
  else if (!isOwn && progress.canUseCommit(state.log.committed)) sendAppend(state, from);
  if (!isOwn) sendAllAppends(state, from);
  if (from === state.transferee && progress.match === state.log.lastIndex) sendTimeoutNow(state, from);
}
