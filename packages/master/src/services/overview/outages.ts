import { failuresLeft, holdsFileData, isReachableUrl, nodesOf } from "@holdfast/domain/cluster";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness, type Node } from "@holdfast/proto/model/v1/model";
import type { Reachability } from "./connection-problems.ts";
import type { OverviewInput } from "./input.ts";
import { isBehind } from "./machine-problems.ts";
import { hasDiskFailed, isDiskFull, isOffline, isResponding } from "./states.ts";

/** The most serious consequence of a failure. */
export type Outage = "filesUnreadable" | "majorityLost" | "noGateway" | "uploadsBlocked";

/** Returns the machines that are single points of failure, each with the outage that its failure would cause. */
export function findSinglePointsOfFailure(view: OverviewInput): ReadonlyMap<Machine, Outage> {
  return findIndispensable(view, (machine) => machine);
}

/** Returns whether the cluster spans several zones and can survive the loss of any one of them. */
export function canLoseAnyZone(view: OverviewInput): boolean {
  const isZoned = new Set(view.machines.map(({ zone }) => zone)).size > 1;
  return isZoned && findIndispensable(view, ({ zone }) => zone).size === 0;
}

/** Returns whether so many nodes are offline, out of service or without a working disk that uploads have to wait. */
export function areUploadsStopped(view: OverviewInput): boolean {
  const { nodes, writeCopiesMin } = view.status;
  // Full disks, and nodes that have not joined yet, have their own explanations.
  const working = readableNodes(view).filter((node) => isWritable(node) || isDiskFull(node.diskState));
  return working.length < Math.min(writeCopiesMin, nodes.filter(({ intent }) => intent !== Intent.REMOVED).length);
}

/**
 * Returns the groups of machines whose joint failure would cause an outage. The cost is proportional to the number of
 * nodes and copy sets.
 */
function findIndispensable<Group>(
  view: OverviewInput,
  groupOf: (machine: Machine) => Group,
): ReadonlyMap<Group, Outage> {
  const { status, machines, voterIds } = view;
  const voters = status.masters
    .filter((master) => voterIds.includes(master.masterId) && isResponding(master) && !isBehind(master, status.index))
    .filter(({ unreachableReason }) => unreachableReason === "");
  const readable = readableNodes(view);
  const writableIds = new Set(readable.filter(isWritable).map(({ nodeId }) => nodeId));
  const neededForReads = findGroupsNeededForReads(view, readable, groupOf);
  const gateways = new Set(servingGateways(machines, view.reachability).map(groupOf));
  const outageOf = (group: Group, members: readonly Machine[]): Outage | undefined => {
    if (neededForReads.has(group)) return "filesUnreadable";
    const masterIds = members.flatMap((machine) => machine.masterIds);
    const votesLeft = voters.filter(({ masterId }) => !masterIds.includes(masterId)).length;
    if (votesLeft < voters.length && 2 * votesLeft <= voterIds.length) return "majorityLost";
    if (gateways.size === 1 && gateways.has(group)) return "noGateway";
    const lostCount = members.flatMap(({ nodeIds }) => nodeIds).filter((nodeId) => writableIds.has(nodeId)).length;
    const blocksUploads = writableIds.size - lostCount < Math.min(writableIds.size, status.writeCopiesMin);
    return blocksUploads ? "uploadsBlocked" : undefined;
  };
  const outages = new Map<Group, Outage>();
  for (const [group, members] of Map.groupBy(machines, groupOf)) {
    const outage = outageOf(group, members);
    if (outage !== undefined) outages.set(group, outage);
  }
  return outages;
}

function readableNodes({ status, machines }: OverviewInput): readonly Node[] {
  // The nodes of an offline machine can take a little longer to be counted as offline themselves.
  const offlineIds = new Set(machines.flatMap((machine) => (isOffline(machine) ? machine.nodeIds : [])));
  return status.nodes.filter(
    ({ nodeId, liveness, intent }) => liveness !== Liveness.DEAD && intent !== Intent.FAILED && !offlineIds.has(nodeId),
  );
}

function isWritable({ intent, diskState }: Node): boolean {
  return intent === Intent.ACTIVE && !isDiskFull(diskState) && !hasDiskFailed(diskState);
}

/** Returns the groups without which at least one chunk that is readable now could neither be read nor decoded. */
function findGroupsNeededForReads<Group>(
  { machines, sets }: OverviewInput,
  readable: readonly Node[],
  groupOf: (machine: Machine) => Group,
): ReadonlySet<Group> {
  const groups = new Map(machines.flatMap((machine) => machine.nodeIds.map((id) => [id, groupOf(machine)] as const)));
  const groupOfReadable = new Map(readable.map(({ nodeId }) => [nodeId, groups.get(nodeId)]));
  const needed = new Set<Group>();
  const isUp = (nodeId: number): boolean => groupOfReadable.has(nodeId);
  for (const set of sets) {
    if (set.heldCount === 0 || !holdsFileData(set)) continue;
    if (set.stripe === undefined) {
      const group = onlyGroup(set.nodeIds, groupOfReadable);
      if (group !== undefined) needed.add(group);
    } else if (failuresLeft(set, isUp) >= 0) {
      for (const group of nodesOf(set).map((nodeId) => groupOfReadable.get(nodeId))) {
        if (group === undefined || needed.has(group)) continue;
        if (failuresLeft(set, (nodeId) => isUp(nodeId) && groupOfReadable.get(nodeId) !== group) < 0) needed.add(group);
      }
    }
  }
  return needed;
}

/**
 * Returns the group that holds all readable replicas, or undefined if no single group does. This function runs for
 * every copy set, so it avoids allocating memory.
 */
function onlyGroup<Group>(
  nodeIds: readonly number[],
  groupOfReadable: ReadonlyMap<number, Group | undefined>,
): Group | undefined {
  let only: Group | undefined;
  for (const nodeId of nodeIds) {
    const group = groupOfReadable.get(nodeId);
    only ??= group;
    if (group !== undefined && group !== only) return undefined;
  }
  return only;
}

/**
 * Returns the running gateways that can replace each other. A gateway that listens on localhost cannot replace a
 * gateway on another host. Nor can one to which the other machines cannot connect, unless that is true of all gateways,
 * as it is when only a reverse proxy may connect to them.
 */
export function servingGateways(machines: readonly Machine[], reachability?: Reachability): readonly Machine[] {
  const running = machines.filter(
    (machine) => !isOffline(machine) && machine.gatewayUrl !== "" && machine.condition?.isGatewayRunning !== false,
  );
  const reachable = running.filter(
    ({ gatewayUrl, condition }) => isReachableUrl(gatewayUrl) || condition?.isGatewayOnAllAddresses === true,
  );
  const open = reachable.filter(({ host }) => reachability?.reasonOf("gateway", host) === undefined);
  if (open.length > 0) return open;
  return reachable.length > 0 ? reachable : running.filter(({ host }) => host === running[0]?.host);
}
