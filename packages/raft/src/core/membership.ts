import { ok, refused, type Result } from "@holdfast/base";
import type { ConfigurationChange, Entry, Membership, MemberStep } from "./log/entries.ts";
import { nobody, type LogIndex, type PeerId } from "./types.ts";

/** The new membership. `newcomers` are members whose progress is reset, because they are new or have returned. */
export interface ChangedMembership {
  readonly membership: Membership;
  readonly newcomers: readonly PeerId[];
}

/** The membership that took effect at a log index. */
export interface MembershipAt {
  readonly index: LogIndex;
  readonly membership: Membership;
}

/** Mutable sets for calculating a change. */
interface Draft {
  readonly voters: Set<PeerId>;
  readonly outgoing: Set<PeerId>;
  readonly learners: Set<PeerId>;
  readonly learnersNext: Set<PeerId>;
  /** All members whose progress is tracked. */
  readonly tracked: Set<PeerId>;
  readonly newcomers: Set<PeerId>;
}

/** Whether the change leaves the joint configuration. */
function leavesJoint(change: ConfigurationChange): boolean {
  return change.version === 2 && change.transition === "auto" && change.steps.length === 0;
}

/** Whether two configurations are in effect at the same time (§4.3). */
export function isJoint(membership: Membership): boolean {
  return membership.votersOutgoing.length > 0;
}

/** All members, ascending. */
export function membersOf(membership: Membership): readonly PeerId[] {
  return sorted(new Set([...membership.voters, ...membership.votersOutgoing, ...membership.learners]));
}

/** Applies a configuration change (dissertation §4.1 and §4.3), or returns why it is invalid. */
export function changeMembership(base: Membership, change: ConfigurationChange): Result<ChangedMembership, string> {
  if (leavesJoint(change)) return leaveJoint(base);
  if (change.version === 2 && (change.transition !== "auto" || change.steps.length > 1)) {
    return enterJoint(base, { steps: change.steps, autoLeave: change.transition !== "explicit" });
  }
  return changeSimply(base, change.steps);
}

/** Applies configuration entries in order, and returns `start` and every later membership. Skips invalid changes. */
export function membershipHistoryOf(start: MembershipAt, entries: readonly Entry[]): MembershipAt[] {
  const history = [{ index: start.index, membership: start.membership }];
  let active = start.membership;
  for (const { index, payload } of entries) {
    if (payload.kind !== "configuration") continue;
    const changed = changeMembership(active, payload.change);
    if (!changed.ok) continue;
    active = changed.value.membership;
    history.push({ index, membership: active });
  }
  return history;
}

/** Enters a joint configuration, in which majorities of both the old and the new voters are needed. */
export function enterJoint(
  base: Membership,
  request: { readonly steps: readonly MemberStep[]; readonly autoLeave: boolean },
): Result<ChangedMembership, string> {
  if (isJoint(base)) return refused("config is already joint");
  if (base.voters.length === 0) return refused("can't make a zero-voter config joint");
  if (request.steps.some(({ action }) => action === "readmit")) return refused("a readmission goes alone");
  const draft = draftOf(base);
  for (const id of base.voters) draft.outgoing.add(id);
  applySteps(draft, request.steps);
  if (draft.voters.size === 0) return refused("removed all voters");
  return ok(finish(draft, request.autoLeave));
}

/** Leaves a joint configuration. Old voters without a new role are removed. */
export function leaveJoint(base: Membership): Result<ChangedMembership, string> {
  if (!isJoint(base)) return refused("can't leave a non-joint config");
  const draft = draftOf(base);
  for (const id of draft.learnersNext) draft.learners.add(id);
  draft.learnersNext.clear();
  for (const id of draft.outgoing) {
    if (!draft.voters.has(id) && !draft.learners.has(id)) draft.tracked.delete(id);
  }
  draft.outgoing.clear();
  return ok(finish(draft, false));
}

/** Changes at most one voter without a joint configuration. */
export function changeSimply(base: Membership, steps: readonly MemberStep[]): Result<ChangedMembership, string> {
  if (isJoint(base)) return refused("can't apply simple config change in joint config");
  const draft = draftOf(base);
  applySteps(draft, steps);
  if (draft.voters.size === 0) return refused("removed all voters");
  const added = [...draft.voters].filter((id) => !base.voters.includes(id));
  const removed = base.voters.filter((id) => !draft.voters.has(id));
  if (added.length + removed.length > 1) return refused("more than one voter changed without entering joint config");
  return ok(finish(draft, base.autoLeave));
}

function draftOf(base: Membership): Draft {
  return {
    voters: new Set(base.voters),
    outgoing: new Set(base.votersOutgoing),
    learners: new Set(base.learners),
    learnersNext: new Set(base.learnersNext),
    tracked: new Set(membersOf(base)),
    newcomers: new Set(),
  };
}

function finish(draft: Draft, autoLeave: boolean): ChangedMembership {
  const membership: Membership = {
    voters: sorted(draft.voters),
    votersOutgoing: sorted(draft.outgoing),
    learners: sorted(draft.learners),
    learnersNext: sorted(draft.learnersNext),
    autoLeave,
  };
  return { membership, newcomers: sorted(draft.newcomers).filter((id) => draft.tracked.has(id)) };
}

function applySteps(draft: Draft, steps: readonly MemberStep[]): void {
  for (const { action, peer } of steps) {
    if (peer === nobody) continue;
    if (action === "addVoter") addVoter(draft, peer);
    else if (action === "addLearner") addLearner(draft, peer);
    else if (action === "remove") remove(draft, peer);
    else if (action === "readmit") readmit(draft, peer);
  }
}

function addVoter(draft: Draft, id: PeerId): void {
  track(draft, id);
  draft.learners.delete(id);
  draft.learnersNext.delete(id);
  draft.voters.add(id);
}

/** A voter of the outgoing configuration only becomes a learner when the joint configuration is left. */
function addLearner(draft: Draft, id: PeerId): void {
  if (draft.learners.has(id)) return;
  track(draft, id);
  draft.voters.delete(id);
  (draft.outgoing.has(id) ? draft.learnersNext : draft.learners).add(id);
}

function remove(draft: Draft, id: PeerId): void {
  draft.voters.delete(id);
  draft.learners.delete(id);
  draft.learnersNext.delete(id);
  if (!draft.outgoing.has(id)) draft.tracked.delete(id);
}

/** The member has lost its log, so its progress is reset. */
function readmit(draft: Draft, id: PeerId): void {
  draft.voters.delete(id);
  draft.learners.add(id);
  draft.tracked.add(id);
  draft.newcomers.add(id);
}

function track(draft: Draft, id: PeerId): void {
  if (draft.tracked.has(id)) return;
  draft.tracked.add(id);
  draft.newcomers.add(id);
}

function sorted(ids: ReadonlySet<PeerId>): readonly PeerId[] {
  return [...ids].sort((left, right) => left - right);
}
