import { create } from "@bufbuild/protobuf";
import { listFewWords } from "@holdfast/base";
import { ToleranceSchema, type Machine, type Tolerance } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { machinesWanted } from "../../domain/cluster/machines/decide-report.ts";
import { isReachableUrl } from "../../domain/cluster/machines/state.ts";
import type { OverviewInput } from "./machines.ts";
import { isBehind } from "./problems.ts";

/** Returns the machines that are single points of failure, each with the reason why files depend on it. */
export function findMustStay(view: OverviewInput): ReadonlyMap<Machine, string> {
  return findIndispensable(view, (machine) => machine);
}

/**
 * Like `findMustStay`, for groups of machines that fail together. The cost is proportional to the nodes and copy sets.
 */
function findIndispensable<Group>(
  { status, machines, voterIds, sets }: OverviewInput,
  groupOf: (machine: Machine) => Group,
): ReadonlyMap<Group, string> {
  const voters = status.masters.filter(
    (master) => voterIds.includes(master.masterId) && master.role !== "unreachable" && !isBehind(master, status.index),
  );
  const readable = status.nodes.filter(
    ({ liveness, intent }) => liveness !== Liveness.DEAD && intent !== Intent.FAILED,
  );
  const writableIds = new Set(
    readable
      .filter(({ intent, diskState }) => intent === Intent.ACTIVE && !["full", "failed"].includes(diskState))
      .map(({ nodeId }) => nodeId),
  );
  const ownerOf = new Map(machines.flatMap((machine) => machine.nodeIds.map((id) => [id, groupOf(machine)] as const)));
  const holderOf = new Map(readable.map(({ nodeId }) => [nodeId, ownerOf.get(nodeId)]));
  const lastHolders = new Set<Group>();
  for (const { nodeIds, heldCount } of sets) {
    const holder = heldCount > 0 ? onlyHolder(nodeIds, holderOf) : undefined;
    if (holder !== undefined) lastHolders.add(holder);
  }
  const gateways = new Set(servingGateways(machines).map(groupOf));
  const reasonOf = (group: Group, members: readonly Machine[]): string | undefined => {
    if (lastHolders.has(group)) return "it holds the only replicas of some files";
    const masterIds = members.flatMap((machine) => machine.masterIds);
    const votesLeft = voters.filter(({ masterId }) => !masterIds.includes(masterId)).length;
    if (votesLeft < voters.length && 2 * votesLeft <= voterIds.length) return "the masters would have no majority";
    if (gateways.size === 1 && gateways.has(group)) return "it holds the only gateway";
    const lostCount = members.flatMap(({ nodeIds }) => nodeIds).filter((nodeId) => writableIds.has(nodeId)).length;
    const blocksUploads = writableIds.size - lostCount < Math.min(writableIds.size, status.writeCopiesMin);
    return blocksUploads ? "too few nodes would be left for uploads" : undefined;
  };
  const reasons = new Map<Group, string>();
  for (const [group, members] of Map.groupBy(machines, groupOf)) {
    const reason = reasonOf(group, members);
    if (reason !== undefined) reasons.set(group, reason);
  }
  return reasons;
}

/**
 * Returns the one group that has all readable replicas, if there is one. It runs for every copy set and allocates
 * nothing.
 */
function onlyHolder<Group>(
  nodeIds: readonly number[],
  holderOf: ReadonlyMap<number, Group | undefined>,
): Group | undefined {
  let only: Group | undefined;
  for (const nodeId of nodeIds) {
    const holder = holderOf.get(nodeId);
    only ??= holder;
    if (holder !== undefined && holder !== only) return undefined;
  }
  return only;
}

/**
 * Returns the running gateways that can stand in for each other. One on loopback cannot replace one on another host.
 */
function servingGateways(machines: readonly Machine[]): readonly Machine[] {
  const running = machines.filter(
    ({ liveness, gatewayUrl, condition }) =>
      liveness !== "away" && gatewayUrl !== "" && condition?.isGatewayRunning !== false,
  );
  const reachable = running.filter(({ gatewayUrl }) => isReachableUrl(gatewayUrl));
  return reachable.length > 0 ? reachable : running.filter(({ host }) => host === running[0]?.host);
}

/** Says what can fail now, and what would improve that. */
export function describeTolerance(view: OverviewInput, mustStay: ReadonlyMap<Machine, string>): Tolerance {
  if (mustStay.size === 0) {
    const isZoned = new Set(view.machines.map(({ zone }) => zone)).size > 1;
    const canLoseZone = isZoned && findIndispensable(view, ({ zone }) => zone).size === 0;
    const detail = `Files would stay readable and writable${canLoseZone ? ", also without a whole zone" : ""}.`;
    return create(ToleranceSchema, { canLoseAny: true, sentence: "Any one machine can fail now.", detail });
  }
  const present = view.machines.filter(({ liveness }) => liveness !== "away");
  const names = namesOf([...mustStay.keys()]);
  const nextStep = nextStepOf(view, present);
  if (present.length === 1)
    return create(ToleranceSchema, { sentence: `Everything depends on one machine, ${names}.`, ...nextStep });
  const byReason = Map.groupBy(mustStay.keys(), (machine) => mustStay.get(machine) ?? "");
  const reasons = [...byReason].map(([reason, machines]) =>
    byReason.size === 1 && (machines.length === 1 || !reason.startsWith("it "))
      ? `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`
      : `${namesOf(machines)}: ${reason}.`,
  );
  const isAll = mustStay.size >= present.length;
  return create(ToleranceSchema, {
    sentence: isAll ? "No machine may fail now." : `${names} must not fail now.`,
    detail: [...reasons, ...(isAll ? [] : ["Any one other machine can fail."])].join(" "),
    ...nextStep,
  });
}

function namesOf(machines: readonly Machine[]): string {
  return listFewWords(machines.map(({ name }) => name));
}

/** Returns the most useful next step. Current failures come before precautions. */
function nextStepOf(
  { machines, status }: OverviewInput,
  present: readonly Machine[],
): Partial<Pick<Tolerance, "nextStep" | "action" | "machineId" | "nodeId" | "isUrgent">> {
  // Machines without a supervisor have the id 0.
  const supervised = present.filter(({ machineId }) => machineId !== 0);
  const forGateway =
    supervised.filter(({ hasGateway }) => hasGateway).length < machinesWanted.gateway
      ? supervised.find(({ hasGateway }) => !hasGateway)
      : undefined;
  const away = machines.filter(({ liveness }) => liveness === "away");
  if (away[0] !== undefined) {
    const { machineId } = away[0];
    const nextStep = `Start ${namesOf(away)} again. What is lost permanently, remove and replace.`;
    if (forGateway === undefined)
      return { nextStep, isUrgent: true, ...(machineId === 0 ? {} : { action: "showMachine", machineId }) };
    const withGateway = `${nextStep} Until then, make ${forGateway.name} a gateway.`;
    return { nextStep: withGateway, isUrgent: true, action: "addGateway", machineId: forGateway.machineId };
  }
  const active = status.nodes.filter(({ intent }) => intent === Intent.ACTIVE);
  const dead = active.find(({ liveness, drillIds }) => liveness === Liveness.DEAD && drillIds.length === 0);
  if (dead !== undefined) {
    const nextStep = `Start ${dead.name} again, or replace it.`;
    return { nextStep, isUrgent: true, action: "showNode", nodeId: dead.nodeId };
  }
  if (status.nodes.some(({ drillIds }) => drillIds.length > 0))
    return { nextStep: "Wait for the drill to end, or stop it." };
  const lacking =
    machinesWanted.master - present.filter(({ machineId, masterRole }) => machineId !== 0 || masterRole !== "").length;
  if (lacking > 0)
    return {
      nextStep: `Add ${lacking === 1 ? "one more machine" : "two more machines"}, and any one can fail.`,
      action: "addMachine",
      isUrgent: active.length < status.replication,
    };
  const forMaster = supervised.find(({ wantsMaster }) => !wantsMaster);
  if (forMaster !== undefined && supervised.filter(({ wantsMaster }) => wantsMaster).length < machinesWanted.master)
    return { nextStep: `Make ${forMaster.name} a master.`, action: "addMaster", machineId: forMaster.machineId };
  if (forGateway !== undefined)
    return { nextStep: `Make ${forGateway.name} a gateway.`, action: "addGateway", machineId: forGateway.machineId };
  const serving = servingGateways(machines);
  const hidden = supervised.find(
    (machine) => machine.condition?.isGatewayRunning === true && !serving.includes(machine),
  );
  if (serving.length < machinesWanted.gateway && hidden !== undefined)
    return { nextStep: `The gateway of ${hidden.name} answers only there. Start that machine with --host.` };
  if (status.replication === 1) return { nextStep: "Keep more than one replica: holdfast admin replication 3" };
  return { nextStep: "Wait while masters and replicas spread, and see to any problem that is listed." };
}
