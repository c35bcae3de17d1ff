import { machinesWanted } from "@holdfast/domain/cluster";
import type { NextStepAction } from "@holdfast/proto/fleet-words";
import type { Machine, Tolerance } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import type { OverviewInput } from "./input.ts";
import { isSupervised, namesOf } from "./machines.ts";
import { servingGateways } from "./outages.ts";
import { hasMasterRole, isOffline } from "./states.ts";

interface NextStep extends Partial<Pick<Tolerance, "machineId" | "nodeId" | "isUrgent">> {
  readonly nextStep: string;
  readonly action?: NextStepAction;
}

/** Advises the administrator of a cluster that has a single point of failure. A current failure takes priority. */
export function chooseNextStep(view: OverviewInput, online: readonly Machine[]): NextStep {
  return recoveryStep(view, online) ?? precautionStep(view, online);
}

/** Returns the next step that deals with a current failure, if there is one. */
function recoveryStep({ machines, status }: OverviewInput, online: readonly Machine[]): NextStep | undefined {
  // A replaced machine stays in the list until its replicas have been rebuilt, next to its successor of the same name.
  const isReplaced = (machine: Machine): boolean =>
    isSupervised(machine) && online.some(({ name, host }) => name === machine.name && host === machine.host);
  const replaced = machines.filter(isOffline).filter(isReplaced);
  const offline = machines.filter((machine) => isOffline(machine) && !isReplaced(machine));
  const [firstOffline] = offline;
  if (firstOffline !== undefined) {
    const nextStep = `Restart ${namesOf(offline)}. If a machine is gone permanently, remove it and add a new one.`;
    if (!isSupervised(firstOffline)) return { nextStep, isUrgent: true };
    return { nextStep, isUrgent: true, action: "showMachine", machineId: firstOffline.machineId };
  }
  if (replaced.length > 0)
    return {
      nextStep: `Wait until the replicas of the replaced machine ${namesOf(replaced)} have been rebuilt. If this makes no progress, check that repair is running and that the new machine has enough disk space.`,
      isUrgent: true,
    };
  const unreachable = [...status.nodes, ...status.masters].find(({ unreachableReason }) => unreachableReason !== "");
  if (unreachable !== undefined)
    return {
      nextStep: `Open the firewall so that the other machines can connect to ${unreachable.name} at ${unreachable.address}.`,
      isUrgent: true,
    };
  const node = status.nodes.find(
    ({ intent, liveness, drillIds }) => intent === Intent.ACTIVE && liveness === Liveness.DEAD && drillIds.length === 0,
  );
  if (node !== undefined)
    return {
      nextStep: `Check that the disk of ${node.name} is mounted, and restart the node. If its data is lost, replace it.`,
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
  const possibleMasters = online.filter((machine) => isSupervised(machine) || hasMasterRole(machine));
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
  if (status.replication === 1) return { nextStep: "Increase the number of replicas on the Storage page." };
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
