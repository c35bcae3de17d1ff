/** Finds the problems of files that are less protected than their storage class promises. */
import { counted, listFewWords, machinesMinOf, parityCountOf, parseStorageClass, sumOf } from "@holdfast/base";
import { addsSpread, failuresLeft, failuresWanted, machineFailuresLeft, nodesOf } from "@holdfast/domain/cluster";
import { Intent, Liveness, type Node } from "@holdfast/proto/model/v1/model";
import { noTargetLimit } from "../../controllers/repair/limit.ts";
import { recoveryHelpPage, type Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";
import { machineOfNodes } from "./machines.ts";
import { areUploadsStopped } from "./outages.ts";
import { hasDiskFailed, isDiskFull } from "./states.ts";

const nodesHelpPage = "administration/manage-nodes-and-disks";
const classesHelpPage = "administration/storage-classes";

/** Returns the problems with the protection of files. */
export function* checkProtection(view: OverviewInput): Generator<Finding> {
  const { chunks } = view.status;
  if (chunks === undefined) return;
  if (chunks.missing > 0n && view.restore === undefined) yield describeMissing(view, chunks.missing);
  if (areUploadsStopped(view)) yield describeStoppedUploads(view);
  if (chunks.under > 0n) {
    const bareCount = countBareChunks(view);
    yield bareCount > 0 ? describeBare(view, bareCount) : describeShort(view, chunks.under, chunks.converting);
  }
  yield* checkMachineCount(view);
  if (view.stripingFailure) yield describeFailedStripes(view.stripingFailure);
}

function describeStoppedUploads({ status: { writeCopiesMin } }: OverviewInput): Finding {
  return {
    kind: "uploads_stopped",
    severity: "critical",
    title: "Uploads have stopped",
    cause: `An upload must be stored on ${counted(writeCopiesMin, "node")}, but too many nodes are offline, unreachable, out of service or without a working disk.`,
    action: "Bring a node back into service, or add a machine.",
    helpPage: nodesHelpPage,
  };
}

function describeFailedStripes(reason: string): Finding {
  return {
    kind: "conversion_failing",
    severity: "warning",
    title: "Some files can't be converted to stripes",
    cause: `The files are safe, but their replicas use more disk space. ${reason}`,
    action: "Check the log of that node, and make sure that all nodes can reach each other. Holdfast keeps trying.",
    helpPage: classesHelpPage,
  };
}

function isOffline({ liveness, intent }: Node): boolean {
  return intent !== Intent.REMOVED && (liveness === Liveness.DEAD || intent === Intent.FAILED);
}

function isUsable({ liveness, intent }: Node): boolean {
  return liveness !== Liveness.DEAD && intent === Intent.ACTIVE;
}

function takesRepairs({ diskState, disks }: Node): boolean {
  return !hasDiskFailed(diskState) && !disks.some(({ isAbsent }) => isAbsent);
}

function idsOf(nodes: readonly Node[]): ReadonlySet<number> {
  return new Set(nodes.map(({ nodeId }) => nodeId));
}

function chunksHave(count: bigint | number): string {
  return Number(count) === 1 ? "1 chunk has" : `${count} chunks have`;
}

/** Returns a sentence about the disks of online nodes that are absent or have failed, or nothing if there are none. */
function adviseOnDisks(nodes: readonly Node[]): readonly string[] {
  const disks = nodes
    .filter((node) => !isOffline(node))
    .flatMap(({ name, disks }) => disks.flatMap(({ path, state }) => (hasDiskFailed(state) ? `${name}:${path}` : [])));
  return disks.length === 0 ? [] : [`Check that the disk at ${listFewWords(disks)} is mounted and works.`];
}

function describeMissing({ status }: OverviewInput, count: bigint): Finding {
  const offlineNames = status.nodes.filter(isOffline).map(({ name }) => name);
  const steps = [
    ...(offlineNames.length === 0 ? [] : [`Bring ${listFewWords(offlineNames)} back online if you can.`]),
    ...adviseOnDisks(status.nodes),
  ];
  const firstStep = steps.join(" ") || "No node is offline, and no disk is missing.";
  const parity = status.protection?.hasStripes === true ? ", and parity cannot make up for it" : "";
  return {
    kind: "chunks_missing",
    severity: "critical",
    title: "Some files can't be read",
    cause: `${chunksHave(count)} no replica that can be read now${parity}.`,
    action: `${firstStep} To list the affected files and their owners, run:`,
    command: "holdfast admin fsck",
    helpPage: recoveryHelpPage,
  };
}

/**
 * Counts the chunks in stripes that have no redundancy left, and whose missing members no machine is free to take. A
 * stripe is not counted if planned maintenance alone has taken its redundancy.
 */
function countBareChunks({ status, machines, sets }: OverviewInput): number {
  const upIds = idsOf(status.nodes.filter((node) => !isOffline(node)));
  const excusedIds = idsOf(status.nodes.filter(({ intent }) => intent === Intent.MAINTENANCE));
  const isUp = (nodeId: number): boolean => upIds.has(nodeId);
  const targets = status.nodes.filter((node) => isUsable(node) && !isDiskFull(node.diskState) && takesRepairs(node));
  const machineOf = machineOfNodes(machines);
  return sumOf(sets, (set) => {
    if (set.stripe?.isFileData !== true || machineFailuresLeft(set, isUp, machineOf) !== 0) return 0;
    if (nodesOf(set).some((id) => excusedIds.has(id)) && failuresLeft(set, (id) => isUp(id) || excusedIds.has(id)) > 0)
      return 0;
    const members = [set.nodeIds, ...set.stripe.others].map((member) => member.filter(isUp));
    return targets.some(({ nodeId }) => addsSpread([nodeId], members, machineOf)) ? 0 : set.heldCount;
  });
}

function describeBare({ status, machines }: OverviewInput, count: number): Finding {
  // A node that was marked as failed is not expected to return, and its machine may well be online.
  const offline = status.nodes.filter((node) => isOffline(node) && node.intent !== Intent.FAILED);
  const nameOf = ({ nodeId, name }: Node): string =>
    machines.find(({ liveness, nodeIds }) => liveness === "away" && nodeIds.includes(nodeId))?.name ?? name;
  const names = [...new Set(offline.map(nameOf))];
  const remedy =
    names.length === 0
      ? (adviseOnDisks(status.nodes)[0] ?? "Add a machine or disk space.")
      : `Bring ${listFewWords(names)} back online, or add a machine.`;
  return {
    kind: "no_redundancy",
    severity: "critical",
    title: "Some files have no redundancy left",
    cause: `${chunksHave(count)} no spare parity, and no machine is free to rebuild it. Any additional damage loses files.`,
    action: `${remedy} Otherwise, Holdfast converts these files to replicas after the repair delay, as far as the free space allows.`,
    helpPage: classesHelpPage,
  };
}

/** Returns the number of nodes that repair needs in order to give all chunks of `sets` their full protection. */
function nodesWantedFor(sets: OverviewInput["sets"], { nodes, replication }: OverviewInput["status"]): number {
  const upIds = idsOf(nodes.filter((node) => !isOffline(node)));
  let nodesWanted = replication;
  for (const set of sets) {
    const wanted = failuresWanted(set, replication);
    if (set.heldCount === 0 || failuresLeft(set, (nodeId) => upIds.has(nodeId)) >= wanted) continue;
    nodesWanted = Math.max(nodesWanted, wanted + 1, (set.stripe?.others.length ?? 0) + 1);
  }
  return nodesWanted;
}

/** Returns why chunks are not getting the protection that they lack, or undefined if they are. */
function findObstacle({ status: { repair, nodes }, work }: OverviewInput): string | undefined {
  if (repair?.stoppedReason) return repair.stoppedReason;
  if (repair?.limit === noTargetLimit)
    return `${noTargetLimit} ${adviseOnDisks(nodes)[0] ?? "Check that the nodes have enough free space."}`;
  if (work?.isShortOfRoomToDissolve !== true || repair?.limit) return undefined;
  return "The disks are too full for more replicas. Delete files, or add disk space or a machine.";
}

function describeShort(view: OverviewInput, under: bigint, converting: bigint): Finding {
  const { status, sets } = view;
  const { nodes, replication, protection } = status;
  const obstacle = findObstacle(view);
  const hasOnlyReplicas = protection?.hasStripes !== true && protection?.hasFolderClasses !== true;
  const nodesWanted = hasOnlyReplicas ? replication : nodesWantedFor(sets, status);
  const needsNodes = nodes.filter(isUsable).length < nodesWanted;
  const needsDisks = nodes.filter((node) => isUsable(node) && takesRepairs(node)).length < nodesWanted;
  if (converting === under && !needsNodes && obstacle === undefined)
    return {
      kind: "converting",
      severity: "notice",
      title: "Files are being converted to a stronger storage class",
      cause: `${chunksHave(under)} the protection of the previous class until then.`,
      action: "To follow the conversion, run:",
      command: "holdfast storage-class show",
      helpPage: classesHelpPage,
    };
  const alternative = hasOnlyReplicas ? "reduce the number of replicas" : "choose another storage class";
  const howToRepair = needsDisks ? adviseOnDisks(nodes)[0] : obstacle;
  const howToGetNodes = nodes.some(isOffline)
    ? "Bring a node back online, or add a machine."
    : `Add a machine, or ${alternative}.`;
  return {
    kind: "copies_short",
    severity: "warning",
    title: hasOnlyReplicas ? "Some files have too few replicas" : "Some files have reduced redundancy",
    cause: `${chunksHave(under)} ${hasOnlyReplicas ? `fewer than ${replication} replicas` : "less redundancy than the storage class promises"}.`,
    action: needsNodes ? howToGetNodes : (howToRepair ?? "Holdfast repairs them automatically."),
    helpPage: needsNodes ? "administration/add-machines" : "administration/read-the-overview",
  };
}

/** Reports a parity class that the cluster can no longer provide, because machines were removed or marked as failed. */
function* checkMachineCount({ status, machines }: OverviewInput): Generator<Finding> {
  const storageClass = parseStorageClass(status.storageClass);
  if (storageClass === undefined || parityCountOf(storageClass) === 0) return;
  const staying = status.nodes.filter(({ intent }) => intent === Intent.ACTIVE || intent === Intent.MAINTENANCE);
  const machineCount = new Set([...idsOf(staying)].map(machineOfNodes(machines))).size;
  if (machineCount >= machinesMinOf(storageClass)) return;
  yield {
    kind: "too_few_machines",
    severity: "warning",
    title: `The cluster has too few machines for the storage class ${storageClass}`,
    cause: `The class requires ${machinesMinOf(storageClass)} machines, but the cluster has active nodes on only ${counted(machineCount, "machine")}. Files are stored as replicas instead, which use more disk space.`,
    action: "Add a machine, or choose another storage class.",
    helpPage: classesHelpPage,
  };
}
