import { create } from "@bufbuild/protobuf";
import { listWords } from "@holdfast/base";
import { ToleranceSchema, type Machine, type Tolerance } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { machinesWanted } from "../../domain/cluster/machines/decide-report.ts";
import { isReachableUrl } from "../../domain/cluster/machines/state.ts";
import type { OverviewInput } from "./machines.ts";
import { isBehind } from "./problems.ts";

/** Why files could not be read or written without a machine; only for those where that is so. */
export function findMustStay({ status, machines, voterIds, sets }: OverviewInput): ReadonlyMap<Machine, string> {
  const voters = status.masters.filter(
    (master) => voterIds.includes(master.masterId) && master.role !== "unreachable" && !isBehind(master, status.index),
  );
  const readable = status.nodes.filter(
    ({ liveness, intent }) => liveness !== Liveness.DEAD && intent !== Intent.FAILED,
  );
  const writable = readable.filter(
    ({ intent, diskState }) => intent === Intent.ACTIVE && !["full", "failed"].includes(diskState),
  );
  const holderOf = new Map(
    readable.map(({ nodeId }) => [nodeId, machines.find(({ nodeIds }) => nodeIds.includes(nodeId))]),
  );
  const lastHolders = new Set<Machine>();
  for (const { nodeIds, heldCount } of sets) {
    const [first, ...others] = nodeIds.flatMap((nodeId) => holderOf.get(nodeId) ?? []);
    if (heldCount > 0 && first !== undefined && others.every((other) => other === first)) lastHolders.add(first);
  }
  const gateways = servingGateways(machines);
  const reasonOf = (machine: Machine): string => {
    if (lastHolders.has(machine)) return "it holds the only copies of some files";
    const votesLeft = voters.filter(({ masterId }) => !machine.masterIds.includes(masterId)).length;
    if (votesLeft < voters.length && 2 * votesLeft <= voterIds.length) return "the masters would have no majority";
    if (gateways.length === 1 && gateways[0] === machine) return "it holds the only gateway";
    const nodesLeft = writable.filter(({ nodeId }) => !machine.nodeIds.includes(nodeId)).length;
    return nodesLeft < Math.min(writable.length, status.writeCopiesMin)
      ? "too few nodes would be left for uploads"
      : "";
  };
  return new Map(
    machines.map((machine) => [machine, reasonOf(machine)] as const).filter(([, reason]) => reason !== ""),
  );
}

/** A gateway on loopback is no substitute for one on another host. */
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
  const [first] = mustStay;
  if (first === undefined)
    return create(ToleranceSchema, { canLoseAny: true, sentence: "Any one machine can fail now." });
  const [{ name }, reason] = first;
  const present = view.machines.filter(({ liveness }) => liveness !== "away");
  const names = listWords([...mustStay.keys()].map((machine) => machine.name));
  let sentence = `Any one machine can fail, but not ${names}${mustStay.size === 1 ? `: ${reason}` : ""}.`;
  if (mustStay.size >= present.length) sentence = "No machine may fail now.";
  if (present.length === 1) sentence = `Everything depends on one machine, ${name}.`;
  return create(ToleranceSchema, { sentence, ...nextStepOf(view, present) });
}

function nextStepOf(
  { machines, status }: OverviewInput,
  present: readonly Machine[],
): Partial<Pick<Tolerance, "nextStep" | "action" | "machineId">> {
  const away = machines.filter((machine) => !present.includes(machine)).map(({ name }) => name);
  if (away.length > 0)
    return { nextStep: `Start ${listWords(away)} again. What is lost permanently, remove and replace.` };
  const supervised = present.filter(({ machineId }) => machineId !== 0);
  const lacking =
    machinesWanted.master - present.filter(({ machineId, masterRole }) => machineId !== 0 || masterRole !== "").length;
  if (lacking > 0)
    return {
      nextStep: `Add ${lacking === 1 ? "one more machine" : "two more machines"}, and any one can fail.`,
      action: "addMachine",
    };
  const forMaster = supervised.find(({ wantsMaster }) => !wantsMaster);
  if (forMaster !== undefined && supervised.filter(({ wantsMaster }) => wantsMaster).length < machinesWanted.master)
    return { nextStep: `Make ${forMaster.name} a master.`, action: "addMaster", machineId: forMaster.machineId };
  const forGateway = supervised.find(({ hasGateway }) => !hasGateway);
  if (forGateway !== undefined && supervised.filter(({ hasGateway }) => hasGateway).length < machinesWanted.gateway)
    return { nextStep: `Make ${forGateway.name} a gateway.`, action: "addGateway", machineId: forGateway.machineId };
  const serving = servingGateways(machines);
  const hidden = supervised.find(
    (machine) => machine.condition?.isGatewayRunning === true && !serving.includes(machine),
  );
  if (serving.length < machinesWanted.gateway && hidden !== undefined)
    return { nextStep: `The gateway of ${hidden.name} answers only there. Start that machine with --host.` };
  if (status.replication === 1) return { nextStep: "Keep more than one copy: holdfast admin replication 3" };
  return { nextStep: "Wait while masters and copies spread, and see to any problem that is listed." };
}
