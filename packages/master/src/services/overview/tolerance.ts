import { create } from "@bufbuild/protobuf";
import { listFewWords } from "@holdfast/base";
import { ToleranceSchema, type Machine, type Tolerance } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { machinesWanted } from "../../domain/cluster/machines/decide-report.ts";
import { isReachableUrl } from "../../domain/cluster/machines/state.ts";
import { isSupervised, type OverviewInput } from "./machines.ts";
import { isBehind } from "./machine-problems.ts";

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
  // The nodes of an offline machine can take a little longer to be counted as offline themselves.
  const offlineIds = new Set(machines.flatMap(({ liveness, nodeIds }) => (liveness === "away" ? nodeIds : [])));
  const readable = status.nodes.filter(
    ({ nodeId, liveness, intent }) => liveness !== Liveness.DEAD && intent !== Intent.FAILED && !offlineIds.has(nodeId),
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
    if (lastHolders.has(group)) return "some files would become unreadable";
    const masterIds = members.flatMap((machine) => machine.masterIds);
    const votesLeft = voters.filter(({ masterId }) => !masterIds.includes(masterId)).length;
    if (votesLeft < voters.length && 2 * votesLeft <= voterIds.length) return "the masters would lose their majority";
    if (gateways.size === 1 && gateways.has(group)) return "no gateway would be left";
    const lostCount = members.flatMap(({ nodeIds }) => nodeIds).filter((nodeId) => writableIds.has(nodeId)).length;
    const blocksUploads = writableIds.size - lostCount < Math.min(writableIds.size, status.writeCopiesMin);
    return blocksUploads ? "too few nodes would be left to accept uploads" : undefined;
  };
  const reasons = new Map<Group, string>();
  for (const [group, members] of Map.groupBy(machines, groupOf)) {
    const reason = reasonOf(group, members);
    if (reason !== undefined) reasons.set(group, reason);
  }
  return reasons;
}

/**
 * Returns the group that holds all readable replicas, or undefined if no single group does. This function runs for
 * every copy set, so it avoids allocating memory.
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
 * Returns the running gateways that can replace each other. A gateway that listens on localhost cannot replace a
 * gateway on another host.
 */
function servingGateways(machines: readonly Machine[]): readonly Machine[] {
  const running = machines.filter(
    ({ liveness, gatewayUrl, condition }) =>
      liveness !== "away" && gatewayUrl !== "" && condition?.isGatewayRunning !== false,
  );
  const reachable = running.filter(({ gatewayUrl }) => isReachableUrl(gatewayUrl));
  return reachable.length > 0 ? reachable : running.filter(({ host }) => host === running[0]?.host);
}

/** Describes which machines can fail without an outage, and how to improve that. */
export function describeTolerance(view: OverviewInput, mustStay: ReadonlyMap<Machine, string>): Tolerance {
  if (mustStay.size === 0) {
    const isZoned = new Set(view.machines.map(({ zone }) => zone)).size > 1;
    const canLoseZone = isZoned && findIndispensable(view, ({ zone }) => zone).size === 0;
    const detail = `Files would stay readable and writable${canLoseZone ? ", even if a whole zone failed" : ""}.`;
    return create(ToleranceSchema, {
      canLoseAny: true,
      sentence: "The cluster can survive the loss of any one machine.",
      detail,
    });
  }
  const online = view.machines.filter(({ liveness }) => liveness !== "away");
  const nextStep = recoveryStep(view, online) ?? precautionStep(view, online);
  if (online.length === 1)
    return create(ToleranceSchema, { sentence: `Everything depends on one machine, ${namesOf(online)}.`, ...nextStep });
  const byReason = Map.groupBy(mustStay.keys(), (machine) => mustStay.get(machine));
  const reasons = [...byReason].map(([reason, machines]) => {
    const subject =
      machines.length === 1 ? namesOf(machines) : `one of ${byReason.size === 1 ? "them" : namesOf(machines)}`;
    return `If ${subject} failed, ${reason}.`;
  });
  if (mustStay.size >= online.length) {
    const sentence = "Every online machine is a single point of failure.";
    return create(ToleranceSchema, { sentence, detail: reasons.join(" "), ...nextStep });
  }
  const predicate = mustStay.size === 1 ? "is a single point of failure" : "are single points of failure";
  return create(ToleranceSchema, {
    sentence: `${namesOf([...mustStay.keys()])} ${predicate}.`,
    detail: [...reasons, "The cluster can survive the loss of any other machine."].join(" "),
    ...nextStep,
  });
}

function namesOf(machines: readonly Machine[]): string {
  return listFewWords(machines.map(({ name }) => name));
}

type NextStep = Partial<Pick<Tolerance, "nextStep" | "action" | "machineId" | "nodeId" | "isUrgent">>;

/** Returns the next step that deals with a current failure, if there is one. */
function recoveryStep({ machines, status }: OverviewInput, online: readonly Machine[]): NextStep | undefined {
  const offline = machines.filter(({ liveness }) => liveness === "away");
  const [firstOffline] = offline;
  if (firstOffline !== undefined) {
    const nextStep = `Restart ${namesOf(offline)}. If a machine is gone permanently, remove it and add a new one.`;
    const candidate = gatewayCandidate(online);
    if (candidate !== undefined) {
      const withGateway = `${nextStep} In the meantime, add the gateway role to ${candidate.name}.`;
      return { nextStep: withGateway, isUrgent: true, action: "addGateway", machineId: candidate.machineId };
    }
    if (!isSupervised(firstOffline)) return { nextStep, isUrgent: true };
    return { nextStep, isUrgent: true, action: "showMachine", machineId: firstOffline.machineId };
  }
  const node = status.nodes.find(
    ({ intent, liveness, drillIds }) => intent === Intent.ACTIVE && liveness === Liveness.DEAD && drillIds.length === 0,
  );
  if (node !== undefined)
    return {
      nextStep: `Restart ${node.name}, or replace it.`,
      isUrgent: true,
      action: "showNode",
      nodeId: node.nodeId,
    };
  if (status.nodes.some(({ drillIds }) => drillIds.length > 0))
    return { nextStep: "Wait for the failure drill to end, or stop it." };
  return undefined;
}

/** Returns the next step towards a cluster that can survive the loss of any one machine. */
function precautionStep({ machines, status }: OverviewInput, online: readonly Machine[]): NextStep {
  const possibleMasters = online.filter((machine) => isSupervised(machine) || machine.masterRole !== "");
  const missingCount = machinesWanted.master - possibleMasters.length;
  if (missingCount > 0)
    return {
      nextStep: `Add ${missingCount === 1 ? "one more machine" : "two more machines"} so that the cluster can survive the loss of any one machine.`,
      action: "addMachine",
      isUrgent: status.nodes.filter(({ intent }) => intent === Intent.ACTIVE).length < status.replication,
    };
  const supervised = online.filter(isSupervised);
  const forMaster = supervised.find(({ wantsMaster }) => !wantsMaster);
  if (forMaster !== undefined && supervised.filter(({ wantsMaster }) => wantsMaster).length < machinesWanted.master)
    return {
      nextStep: `Add the master role to ${forMaster.name}.`,
      action: "addMaster",
      machineId: forMaster.machineId,
    };
  const forGateway = gatewayCandidate(online);
  if (forGateway !== undefined)
    return {
      nextStep: `Add the gateway role to ${forGateway.name}.`,
      action: "addGateway",
      machineId: forGateway.machineId,
    };
  const serving = servingGateways(machines);
  const localOnly = supervised.find(
    (machine) => machine.condition?.isGatewayRunning === true && !serving.includes(machine),
  );
  if (serving.length < machinesWanted.gateway && localOnly !== undefined)
    return {
      nextStep: `The gateway on ${localOnly.name} listens on localhost only. Restart that machine with --host.`,
    };
  if (status.replication === 1) return { nextStep: "Increase the number of replicas on the Settings page." };
  return {
    nextStep: "Wait for the masters and replicas to be redistributed, and resolve any problems that are listed.",
  };
}

/** Returns a machine that could become a gateway, if the cluster has too few gateways. */
function gatewayCandidate(online: readonly Machine[]): Machine | undefined {
  const supervised = online.filter(isSupervised);
  const hasEnough = supervised.filter(({ hasGateway }) => hasGateway).length >= machinesWanted.gateway;
  return hasEnough ? undefined : supervised.find(({ hasGateway }) => !hasGateway);
}
