import type { MachineRow, MasterAssignment } from "@holdfast/domain/cluster";

/** A member of the Raft group, as the leader sees it. */
export interface Member {
  readonly id: number;
  readonly isVoter: boolean;
  /**
   * True if the member answers the leader and has all the entries that were committed by the controller's previous
   * step.
   */
  readonly isReady: boolean;
}

/** The Raft members and the machines on which a membership plan is based. */
export interface MastersView {
  readonly leaderId: number;
  readonly members: readonly Member[];
  /** All machines, including removed ones. */
  readonly machines: readonly (Pick<MachineRow, "machineId" | "wantsMaster" | "masters"> & {
    readonly isAway: boolean;
  })[];
}

/** One change to the Raft membership, or to the masters that a machine should run. */
export type MastersStep =
  | MasterAssignment
  | { readonly kind: "addLearner"; readonly id: number; readonly address: string }
  | { readonly kind: "promote" | "demote" | "remove"; readonly ids: readonly number[] }
  | { readonly kind: "transfer"; readonly id: number };

/**
 * Returns the next membership change, or undefined if nothing can be changed at the moment. The goal is to run one
 * master on each machine that has the master role. The result does not depend on earlier steps, so a new leader
 * continues where the previous leader stopped. Every step leaves a majority of the voters ready.
 */
export function planMasters(view: MastersView): MastersStep | undefined {
  const leavingIds = view.machines.flatMap(({ masters }) =>
    masters.filter(({ isLeaving }) => isLeaving).map(({ id }) => id),
  );
  const staying = view.members.filter(({ id }) => !leavingIds.includes(id));
  return (
    startOrStop(view) ??
    promote(staying) ??
    remove(view, staying) ??
    (leavingIds.length > 0 ? undefined : retireSurplus(view))
  );
}

/**
 * Whether the membership is final, which means that it would not change even if all members became ready and all
 * machines came online.
 */
export function areMastersSettled({ leaderId, members, machines }: MastersView): boolean {
  if (machines.some(({ masters }) => masters.some(({ isLeaving, address }) => isLeaving || address === "")))
    return false;
  const atBest = {
    leaderId,
    members: members.map((member) => ({ ...member, isReady: true })),
    machines: machines.map((machine) => ({ ...machine, isAway: false })),
  };
  return planMasters(atBest) === undefined;
}

/**
 * Returns one of three steps: assigning a master to a machine that needs one, adding a newly started master as a
 * learner, or releasing a master that has left the Raft group.
 */
function startOrStop({ machines, members }: MastersView): MastersStep | undefined {
  for (const { machineId, wantsMaster, masters, isAway } of machines) {
    for (const { id, address, isLeaving } of masters) {
      if (members.some((member) => member.id === id)) continue;
      if (isLeaving) return { kind: "release", machineId, masterId: id };
      // The stored address is empty until the master has started.
      if (address !== "") return { kind: "addLearner", id, address };
    }
    if (wantsMaster && !isAway && masters.every(({ isLeaving }) => isLeaving)) return { kind: "assign", machineId };
  }
  return undefined;
}

/**
 * Promotes the learners that are ready. A group of two voters stops if either one fails, so a second master remains a
 * standby until there is a third.
 */
function promote(staying: readonly Member[]): MastersStep | undefined {
  const voterCount = staying.filter(({ isVoter }) => isVoter).length;
  const ids = staying.filter(({ isVoter, isReady }) => !isVoter && isReady).map(({ id }) => id);
  if (ids.length === 0) return undefined;
  if (voterCount + ids.length >= 3) return { kind: "promote", ids };
  return voterCount === 0 ? { kind: "promote", ids: ids.slice(0, 1) } : undefined;
}

/**
 * Removes one member that is marked as leaving. A learner is removed immediately. A voter is removed only if a majority
 * of the other voters is ready and at least one ready voter is staying. If a new master is about to join, a working
 * voter is kept until the new master has joined. The leader hands over leadership before being removed.
 */
function remove({ members, machines, leaderId }: MastersView, staying: readonly Member[]): MastersStep | undefined {
  const hasJoined = (id: number): boolean =>
    staying.some((member) => member.id === id && (member.isVoter || member.isReady));
  const isMasterJoining = machines.some(
    ({ wantsMaster, isAway, masters }) => wantsMaster && !isAway && !masters.some(({ id }) => hasJoined(id)),
  );
  const successor = staying.find(({ isVoter, isReady }) => isVoter && isReady);
  for (const { id, isVoter, isReady } of members.filter((member) => !staying.some((other) => other.id === member.id))) {
    if (!isVoter) return { kind: "remove", ids: [id] };
    const otherVoters = members.filter((member) => member.isVoter && member.id !== id);
    const hasMajority = 2 * otherVoters.filter((member) => member.isReady).length > otherVoters.length;
    if (!hasMajority || successor === undefined) continue;
    if (isReady && isMasterJoining) continue;
    return id === leaderId ? { kind: "transfer", id: successor.id } : { kind: "remove", ids: [id] };
  }
  return undefined;
}

/**
 * Retires a master that the cluster no longer needs. The first machine starts with several masters, which are retired
 * as other machines take over. If only two voters remain, one of them becomes a standby.
 */
function retireSurplus({ members, machines, leaderId }: MastersView): MastersStep | undefined {
  const readyIds = members.filter(({ isVoter, isReady }) => isVoter && isReady).map(({ id }) => id);
  const machineCount = machines.filter(({ masters }) => masters.some(({ id }) => readyIds.includes(id))).length;
  const crowded = machines.find(({ masters }) => masters.length > 1);
  // Three machines need one master each. Two machines keep three voters, which tolerate the failure of one master.
  const hasSpareVoter = machineCount >= 3 || (machineCount === 2 && readyIds.length > 3);
  // A group of two members cannot tolerate any failure, so it needs only one voter. However, both voters are kept while
  // a machine is still to add its master, as during a replacement, so that every change is still stored twice. That
  // machine may count as offline, because it does not report between joining and starting its roles.
  const isMasterExpected = machines.some(
    ({ wantsMaster, masters }) => wantsMaster && !masters.some(({ id }) => members.some((member) => member.id === id)),
  );
  const isPair = members.length === 2 && !isMasterExpected;
  if (crowded !== undefined && (hasSpareVoter || isPair)) {
    const ids = crowded.masters.map(({ id }) => id);
    const masterId = ids.findLast((id) => !readyIds.includes(id)) ?? Math.max(...ids);
    return { kind: "retire", machineId: crowded.machineId, masterId };
  }
  if (isPair && readyIds.length === 2) return { kind: "demote", ids: readyIds.filter((id) => id !== leaderId) };
  return undefined;
}
