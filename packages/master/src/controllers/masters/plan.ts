import type { MasterAssignment } from "../../domain/cluster/machines/decide-commands.ts";
import type { MachineRow } from "../../domain/cluster/machines/state.ts";

/** A member of Raft as the leader sees it. */
export interface Member {
  readonly id: number;
  readonly isVoter: boolean;
  /** It answers, and has what was committed a moment ago. */
  readonly isReady: boolean;
}

export interface MastersView {
  readonly leaderId: number;
  readonly members: readonly Member[];
  /** Removed ones too. */
  readonly machines: readonly (Pick<MachineRow, "machineId" | "wantsMaster" | "masters"> & {
    readonly isAway: boolean;
  })[];
}

export type MastersStep =
  | MasterAssignment
  | { readonly kind: "addLearner"; readonly id: number; readonly address: string }
  | { readonly kind: "promote" | "demote" | "remove"; readonly ids: readonly number[] }
  | { readonly kind: "transfer"; readonly id: number };

/**
 * The next step towards one master on each machine that has the role; undefined = none for now. It follows from the log alone,
 * so a new leader goes on where the last one stopped. After every step most voters are ready.
 */
export function planMasters(view: MastersView): MastersStep | undefined {
  const leavingIds = view.machines.flatMap(({ masters }) =>
    masters.filter(({ isLeaving }) => isLeaving).map(({ id }) => id),
  );
  const staying = view.members.filter(({ id }) => !leavingIds.includes(id));
  return (
    startOrStop(view) ?? promote(staying) ?? remove(view, staying) ?? (leavingIds.length > 0 ? undefined : reduce(view))
  );
}

/** Whether there is no next step, whichever members are ready and whichever machines are away. */
export function areMastersSettled({ leaderId, members, machines }: MastersView): boolean {
  if (machines.some(({ masters }) => masters.some(({ isLeaving }) => isLeaving))) return false;
  const atBest = {
    leaderId,
    members: members.map((member) => ({ ...member, isReady: true })),
    machines: machines.map((machine) => ({ ...machine, isAway: false })),
  };
  return planMasters(atBest) === undefined;
}

function startOrStop({ machines, members }: MastersView): MastersStep | undefined {
  for (const { machineId, wantsMaster, masters, isAway } of machines) {
    for (const { id, address, isLeaving } of masters) {
      if (members.some((member) => member.id === id)) continue;
      if (isLeaving) return { kind: "release", machineId, masterId: id };
      if (address !== "") return { kind: "addLearner", id, address };
    }
    if (wantsMaster && !isAway && masters.every(({ isLeaving }) => isLeaving)) return { kind: "assign", machineId };
  }
  return undefined;
}

/** Two voters stop when either fails, so a second master is a standby until there is a third. */
function promote(staying: readonly Member[]): MastersStep | undefined {
  const voterCount = staying.filter(({ isVoter }) => isVoter).length;
  const ids = staying.filter(({ isVoter, isReady }) => !isVoter && isReady).map(({ id }) => id);
  if (ids.length === 0) return undefined;
  if (voterCount + ids.length >= 3) return { kind: "promote", ids };
  return voterCount === 0 ? { kind: "promote", ids: ids.slice(0, 1) } : undefined;
}

function remove({ members, machines, leaderId }: MastersView, staying: readonly Member[]): MastersStep | undefined {
  const isSettled = (id: number): boolean =>
    staying.some((member) => member.id === id && (member.isVoter || member.isReady));
  const isOneComing = machines.some(
    ({ wantsMaster, isAway, masters }) => wantsMaster && !isAway && !masters.some(({ id }) => isSettled(id)),
  );
  const successor = staying.find(({ isVoter, isReady }) => isVoter && isReady);
  for (const { id, isVoter, isReady } of members.filter((member) => !staying.some((other) => other.id === member.id))) {
    if (!isVoter) return { kind: "remove", ids: [id] };
    const rest = members.filter((member) => member.isVoter && member.id !== id);
    const hasMajority = 2 * rest.filter((member) => member.isReady).length > rest.length;
    if (!hasMajority || successor === undefined || (isReady && isOneComing)) continue;
    return id === leaderId ? { kind: "transfer", id: successor.id } : { kind: "remove", ids: [id] };
  }
  return undefined;
}

/** The first machine begins with several masters, and gives them up as others take over. */
function reduce({ members, machines, leaderId }: MastersView): MastersStep | undefined {
  const readyIds = members.filter(({ isVoter, isReady }) => isVoter && isReady).map(({ id }) => id);
  const machineCount = machines.filter(({ masters }) => masters.some(({ id }) => readyIds.includes(id))).length;
  const crowded = machines.find(({ masters }) => masters.length > 1);
  const isTooMany = machineCount >= 3 || (machineCount === 2 && readyIds.length > 3) || members.length === 2;
  if (crowded !== undefined && isTooMany) {
    const ids = crowded.masters.map(({ id }) => id);
    const masterId = ids.findLast((id) => !readyIds.includes(id)) ?? Math.max(...ids);
    return { kind: "retire", machineId: crowded.machineId, masterId };
  }
  if (members.length === 2 && readyIds.length === 2)
    return { kind: "demote", ids: readyIds.filter((id) => id !== leaderId) };
  return undefined;
}
