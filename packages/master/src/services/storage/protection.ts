import { create } from "@bufbuild/protobuf";
import { counted, describeFailuresLeft } from "@holdfast/base";
import {
  awaitsReplicas,
  failuresLeft,
  failuresWanted,
  holdsFileData,
  listNodes,
  machineFailuresLeft,
  machinesIn,
  readStandings,
  type ConversionView,
  type CountedSet,
  type MachineOf,
} from "@holdfast/domain/cluster";
import { clusterClassOf, replicationOf } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { ProtectionSchema, type Protection } from "@holdfast/proto/master/v1/status";
import type { FleetProgress } from "../../controllers/fleet-progress.ts";

/** The cluster's nodes and settings, as far as they determine the protection. */
export interface ProtectionView extends Pick<ConversionView, "clusterClass" | "isUp"> {
  readonly replication: number;
  readonly nodeIds: readonly number[];
  readonly machineOf: MachineOf;
}

/** Reads the current `ProtectionView` from the tables. */
export function readProtectionView(tables: TableReader): ProtectionView {
  return {
    replication: replicationOf(tables),
    clusterClass: clusterClassOf(tables),
    nodeIds: listNodes(tables).map(({ nodeId }) => nodeId),
    isUp: readStandings(tables).counts,
    machineOf: machinesIn(tables),
  };
}

/** Returns the sets that wait for more replicas because their class has changed. */
export function findConvertingSets(
  tables: TableReader,
  sets: readonly CountedSet[],
  progress: FleetProgress,
): readonly CountedSet[] {
  const replication = replicationOf(tables);
  const view = {
    clusterClass: clusterClassOf(tables),
    formerReplication: progress.formerReplication(replication),
    isUp: readStandings(tables).counts,
  };
  const converting = sets.filter((set) => set.heldCount > 0 && awaitsReplicas(set, view));
  if (converting.length === 0) progress.endConversion(replication);
  return converting;
}

/** Counts the chunks in these converting sets that have lost nothing, but survive fewer failures than they should. */
export function countIntact(converting: readonly CountedSet[], { replication, isUp }: ProtectionView): number {
  let count = 0;
  for (const set of converting) {
    const left = failuresLeft(set, isUp);
    if (left >= (set.stripe?.parityCount ?? 0) && left < failuresWanted(set, replication)) count += set.heldCount;
  }
  return count;
}

/** Describes how many more machines can fail before a file becomes unreadable. */
export function describeProtection(sets: readonly CountedSet[], view: ProtectionView): Protection {
  const { replication, clusterClass, isUp, machineOf } = view;
  const machineCount = new Set(view.nodeIds.filter(isUp).map(machineOf)).size;
  let [left, leftMax, wanted] = [Infinity, -1, replication - 1];
  let [hasStripes, hasFolderClasses] = [false, false];
  for (const set of sets) {
    if (set.heldCount === 0 || !holdsFileData(set)) continue;
    const [setLeft, setWanted] = [machineFailuresLeft(set, isUp, machineOf), failuresWanted(set, replication)];
    if (setLeft < left || (setLeft === left && setWanted > wanted)) [left, wanted] = [setLeft, setWanted];
    leftMax = Math.max(leftMax, setLeft);
    hasStripes ||= set.stripe !== undefined;
    hasFolderClasses ||= (set.storageClass ?? clusterClass) !== clusterClass;
  }
  const isEmpty = left === Infinity;
  if (isEmpty) left = Math.max(0, Math.min(replication, machineCount) - 1);
  const sentence = sentenceOf({
    left,
    leftMax,
    isEmpty,
    isOneMachine: new Set(view.nodeIds.map(machineOf)).size === 1,
  });
  return create(ProtectionSchema, {
    failuresLeft: left,
    failuresWanted: wanted,
    sentence,
    hasStripes,
    hasFolderClasses,
  });
}

function sentenceOf(state: { left: number; leftMax: number; isEmpty: boolean; isOneMachine: boolean }): string {
  const { left, leftMax } = state;
  if (left < 0) return "Some files cannot be read.";
  if (state.isOneMachine) return "All files are stored on one machine, so they cannot survive its failure.";
  if (state.isEmpty) return `New files ${describeFailuresLeft(left)}.`;
  if (left === leftMax) return `The files ${describeFailuresLeft(left)}.`;
  return left === 0
    ? `Some files ${describeFailuresLeft(left)}.`
    : `All files can survive at least ${counted(left, "more machine failure")}.`;
}
