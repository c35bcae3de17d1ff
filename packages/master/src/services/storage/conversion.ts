import { machinesMinOf, parityCountOf, secondMs, spanText, sumOf, type StorageClass } from "@holdfast/base";
import {
  countMachines,
  failuresWanted,
  holdsFileData,
  placementObstacle,
  type CountedSet,
} from "@holdfast/domain/cluster";
import { conversionPausedReason, type StripingNumbers } from "../../controllers/fleet-progress.ts";
import type { RepairNumbers } from "../../controllers/repair/progress.ts";
import { explainAway, findAwayNode, isReliable, type ReplicaNode } from "../../controllers/replication/replica-node.ts";
import { countRoomyMachines, isTooNarrow } from "../../controllers/stripes/dissolving-plan.ts";
import { countCandidateNodes } from "../../controllers/stripes/plan.ts";

/** The state of the cluster from which the progress of the conversion is computed. */
export interface ConversionState {
  readonly sets: readonly CountedSet[];
  /** The sets that wait for more replicas because their class has changed. */
  readonly converting: readonly CountedSet[];
  readonly nodes: readonly ReplicaNode[];
  readonly clusterClass: StorageClass;
  readonly replication: number;
  readonly chunkSizeBytes: number;
  readonly isPaused: boolean;
  /** Whether a change of class has not reached all chunks yet, so that the copy sets do not show all the work. */
  readonly isApplying: boolean;
  readonly stripeDelayMs: number;
  readonly striping: StripingNumbers;
  /** See `FleetProgress`. */
  readonly isShortOfRoomToDissolve?: boolean;
  readonly repair: Pick<RepairNumbers, "bytesPerSecond" | "stoppedReason">;
}

/** The fields have the same meanings as those of `Conversion` in fleet.proto. */
export interface ConversionNumbers {
  readonly state: "done" | "running" | "waiting" | "paused";
  readonly isPaused: boolean;
  readonly doneBytes: number;
  readonly leftBytes: number;
  readonly toStripesBytes: number;
  readonly toReplicasBytes: number;
  readonly bytesPerSecond: number;
  readonly remainingMs: number;
  readonly waitingReason: string;
}

/**
 * Computes the progress of the conversion in both directions. The sizes come from the copy sets, so they are correct
 * immediately after a change of class, and a new leader continues where the last one stopped.
 */
export function measureConversion(state: ConversionState): ConversionNumbers {
  const view = { ...state, converting: [...new Set([...state.converting, ...findNarrowSets(state)])] };
  const { converting, clusterClass, striping, isPaused } = view;
  const classOf = (set: CountedSet): StorageClass => set.storageClass ?? clusterClass;
  const bytesOf = (sets: readonly CountedSet[]): number => sumOf(sets, ({ heldBytes }) => heldBytes);
  const data = view.sets.filter((set) => set.heldCount > 0 && holdsFileData(set));
  const convertingKeys = new Set(converting.map(({ key }) => key));
  const unstriped = data.filter(
    (set) => !set.stripe && parityCountOf(classOf(set)) > 0 && !convertingKeys.has(set.key),
  );
  const machineCount = countMachines(view.nodes.filter((node) => node.isActive));
  const unmet = unstriped.map(classOf).find((storageClass) => machinesMinOf(storageClass) > machineCount);
  // A few chunks always lack partners. Unplanned chunks are work that is left only if something is in their way,
  // or was during the last pass.
  const isBlocked = unmet !== undefined || findFullNode(view) !== undefined;
  const hasMoreNodes = countCandidateNodes(view.nodes, view.chunkSizeBytes) > striping.plannedNodeCount;
  const keptBytes = striping.smallBytes + (isBlocked || hasMoreNodes ? 0 : striping.unplannedBytes);
  const toStripesBytes = Math.max(0, bytesOf(unstriped) - keptBytes);
  const toReplicasBytes = bytesOf(converting);
  const leftBytes = toStripesBytes + toReplicasBytes;
  const openClasses = new Set([...converting, ...(toStripesBytes > 0 ? unstriped : [])].map(classOf));
  const doneBytes = bytesOf(data.filter((set) => openClasses.has(classOf(set)))) - leftBytes;
  const sizes = { isPaused, doneBytes, leftBytes, toStripesBytes, toReplicasBytes };
  const idle = { ...sizes, bytesPerSecond: 0, remainingMs: 0 };
  if (leftBytes === 0 && view.isApplying)
    return { ...idle, state: "waiting", waitingReason: "Holdfast is finding the files whose class has changed." };
  if (leftBytes === 0) return { ...idle, state: "done", waitingReason: "" };
  // Repair adds replicas to chunks that are in no stripe, or whose stripe is already being dissolved, despite a pause.
  if (isPaused && converting.every(({ stripe }) => stripe?.isDissolving === false))
    return { ...idle, state: "paused", waitingReason: conversionPausedReason };
  const waitingReason = toReplicasBytes > 0 ? explainWayBack(view) : explainStriping(view, unmet);
  if (waitingReason !== "") return { ...idle, state: "waiting", waitingReason };
  const bytesPerSecond = toReplicasBytes > 0 ? rateOfWayBack(view, toReplicasBytes) : striping.bytesPerSecond;
  const remainingMs = bytesPerSecond === 0 ? 0 : Math.ceil((secondMs * leftBytes) / bytesPerSecond);
  return { ...sizes, state: "running", bytesPerSecond, remainingMs, waitingReason };
}

/** Returns the sets whose stripes are turned into replicas because wider stripes would save space. */
function findNarrowSets({ sets, nodes, clusterClass, chunkSizeBytes }: ConversionState): readonly CountedSet[] {
  const machineCount = countRoomyMachines(nodes, chunkSizeBytes);
  return sets.filter(
    ({ heldCount, stripe, storageClass = clusterClass }) =>
      heldCount > 0 && stripe?.isFileData === true && isTooNarrow(stripe, storageClass, machineCount),
  );
}

/** Whether a stripe has lost more members than its parity can replace. Such a stripe cannot be dissolved. */
function isBeyondRepair({ nodeIds, stripe }: CountedSet, nodes: readonly ReplicaNode[]): boolean {
  const isLost = (ids: readonly number[]): boolean =>
    nodes.every((node) => node.isFailed || !ids.includes(node.nodeId));
  return stripe !== undefined && [nodeIds, ...stripe.others].filter(isLost).length > stripe.parityCount;
}

/** Repair counts every replica that it copies, so its rate is divided by the number of replicas that a chunk lacks. */
function rateOfWayBack({ converting, replication, repair }: ConversionState, leftBytes: number): number {
  const missingBytes = sumOf(
    converting,
    (set) => set.heldBytes * Math.max(0, failuresWanted(set, replication) + 1 - set.nodeIds.length),
  );
  return Math.ceil((repair.bytesPerSecond * leftBytes) / Math.max(leftBytes, missingBytes));
}

function explainWayBack(state: ConversionState): string {
  const { converting, nodes, repair, replication, chunkSizeBytes } = state;
  if (repair.stoppedReason !== "") return `The conversion waits because repair has stopped. ${repair.stoppedReason}`;
  const targets = nodes.filter((node) => placementObstacle(node, chunkSizeBytes) === undefined);
  const canProceed = (set: CountedSet): boolean =>
    set.nodeIds.length > failuresWanted(set, replication) ||
    targets.some(({ nodeId }) => !set.nodeIds.includes(nodeId));
  const away = findAwayNode(nodes);
  // Repair goes on with the stripes that are being dissolved, even while a node is away.
  const isUnderWay = converting.some((set) => set.stripe?.isDissolving === true && canProceed(set));
  if (away !== undefined && !isUnderWay) return explainAway(away);
  if (converting.every((set) => isBeyondRepair(set, nodes)))
    return "The conversion cannot finish because some files cannot be read. To list them, run `holdfast admin fsck`. Then restore them from a backup, or delete them permanently.";
  if (state.isShortOfRoomToDissolve === true && converting.every(({ stripe }) => stripe?.isDissolving !== true))
    return "The conversion waits because more replicas would fill the disks beyond 85%, and leave too little room for uploads. Delete files, or add disk space or a machine.";
  if (converting.some(canProceed)) return "";
  const hasOtherNode = (set: CountedSet): boolean =>
    nodes.some(({ nodeId, isActive }) => isActive && !set.nodeIds.includes(nodeId));
  return converting.some(hasOtherNode)
    ? "The conversion waits because there is too little free space for the additional replicas. Delete files, or add disk space or a machine."
    : "The conversion waits because a storage class requires more replicas than the cluster has active nodes. Add a machine, or choose a class with fewer replicas.";
}

function findFullNode({ nodes, chunkSizeBytes }: ConversionState): ReplicaNode | undefined {
  return nodes.find((node) => isReliable(node) && placementObstacle(node, chunkSizeBytes) !== undefined);
}

function explainStriping(view: ConversionState, unmet: StorageClass | undefined): string {
  const { striping, stripeDelayMs } = view;
  if (striping.failureReason !== "" && striping.bytesPerSecond === 0)
    return `Some stripes could not be built, so their files keep their replicas. Holdfast keeps trying. ${striping.failureReason}`;
  if (striping.isRunning) return "";
  if (unmet !== undefined)
    return `The class ${unmet} requires ${machinesMinOf(unmet)} machines, so its files keep their replicas until you add a machine.`;
  // After a resume, the controller still reports the pause until its next pass.
  if (striping.stoppedReason === conversionPausedReason) return "";
  if (striping.stoppedReason !== "") return striping.stoppedReason;
  const full = striping.unplannedBytes > 0 ? findFullNode(view) : undefined;
  if (full !== undefined) return `The conversion waits because ${full.name} has no free space for parity.`;
  return stripeDelayMs === 0
    ? "The conversion continues shortly."
    : `New files are converted about ${spanText(stripeDelayMs)} after they were uploaded.`;
}
