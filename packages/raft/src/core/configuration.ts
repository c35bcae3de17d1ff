import { broadcastAppend, sendAppendWithEntries } from "./append-sender.ts";
import { advanceCommit } from "./commit.ts";
import type { ConfigurationChange, Entry, Payload } from "./log/entries.ts";
import { changeMembership, isJoint } from "./membership.ts";
import { appendOwn } from "./own-log.ts";
import { isVoter } from "./quorum.ts";
import { becomeFollower } from "./role-change.ts";
import { emitEvent, trackMembers, type RaftState } from "./state.ts";
import { abortTransfer } from "./transfer.ts";
import { nobody, type LogIndex } from "./types.ts";

/** A change without steps leaves the joint configuration. */
const leaveJointChange: ConfigurationChange = { version: 2, transition: "auto", steps: [], context: new Uint8Array() };

/**
 * Returns the reason why a configuration change cannot be appended now, or undefined if it can. The previous change
 * must be applied first, because changes take effect when they are applied (§4.1).
 */
export function refuseChange(state: RaftState, change: ConfigurationChange): string | undefined {
  if (!state.config.switches.validateChanges) return undefined;
  if (state.pendingConfigurationIndex > state.log.applied) {
    return `possible unapplied configuration change at index ${state.pendingConfigurationIndex}`;
  }
  const isLeaving = change.version === 2 && change.steps.length === 0;
  if (isJoint(state.membership) && !isLeaving) return "must transition out of joint config first";
  if (!isJoint(state.membership) && isLeaving) return "not in joint state; refusing empty conf change";
  const outcome = changeMembership(state.membership, change);
  return outcome.ok ? undefined : outcome.error;
}

/** Replaces refused configuration changes by empty entries and records the others as pending. */
export function admitPayloads(state: RaftState, payloads: readonly Payload[]): readonly Payload[] {
  return payloads.map((payload, offset) => {
    if (payload.kind !== "configuration") return payload;
    if (refuseChange(state, payload.change) !== undefined) return { kind: "empty" };
    state.pendingConfigurationIndex = (state.log.lastIndex + offset + 1) as LogIndex;
    return payload;
  });
}

/** Activates all configuration entries up to `index` that are not active yet. */
export function activateThrough(state: RaftState, index: LogIndex): void {
  for (const entry of state.log.configurationEntries(state.activatedIndex, index)) activate(state, entry);
  if (index > state.activatedIndex) state.activatedIndex = index;
}

function activate(state: RaftState, entry: Entry): void {
  state.activatedIndex = entry.index;
  if (entry.payload.kind !== "configuration") return;
  const changed = changeMembership(state.membership, entry.payload.change);
  if (!changed.ok) {
    // The outcome depends only on the log, so every member refuses the same change.
    emitEvent(state, { kind: "inputDropped", reason: `configuration entry ${entry.index}: ${changed.error}` });
    return;
  }
  state.membership = changed.value.membership;
  state.membershipHistory.push({ index: entry.index, membership: state.membership });
  trackMembers(state, changed.value.newcomers);
  emitEvent(state, { kind: "configurationChanged", index: entry.index });
  afterChange(state);
}

function afterChange(state: RaftState): void {
  if (state.role !== "leader") return;
  const own = state.progress.get(state.config.id);
  if (own === undefined || own.isLearner) {
    if (state.config.switches.stepDownOnRemoval) becomeFollower(state, state.term, nobody);
    return;
  }
  if (state.membership.voters.length === 0) return;
  if (advanceCommit(state)) {
    broadcastAppend(state);
  } else {
    for (const id of state.peerIds) if (id !== state.config.id) sendAppendWithEntries(state, id);
  }
  if (state.transferee !== nobody && !isVoter(state.membership, state.transferee)) abortTransfer(state);
}

/** Appends the change that leaves a joint configuration, if this node leads and the joint configuration is applied. */
export function leaveJointWhenDue(state: RaftState): void {
  if (state.role !== "leader" || !state.membership.autoLeave) return;
  if (state.log.applied < state.pendingConfigurationIndex || state.transferee !== nobody) return;
  if (!state.progress.has(state.config.id)) return;
  const payloads = admitPayloads(state, [{ kind: "configuration", change: leaveJointChange }]);
  if (appendOwn(state, payloads)) broadcastAppend(state);
}
