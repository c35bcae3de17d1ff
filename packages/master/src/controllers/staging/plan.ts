import { featureLevels } from "@holdfast/base";
import { placementObstacle } from "../../domain/cluster/chunks/placement/plan.ts";
import { listMachines } from "../../domain/cluster/machines/state.ts";
import { placementNodes } from "../../domain/cluster/nodes/placement-nodes.ts";
import type { DecideContext } from "../../domain/kernel/decision.ts";
import { hasLevel } from "../../domain/kernel/feature-level.ts";
import { clusterTable } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import type { LevelReports } from "../feature-level/plan.ts";

/** Staged bytes stay in the log until it is compacted, which goes by the number of entries. */
const logBytesMax = 256 * 2 ** 20;

export interface StagingView extends Pick<DecideContext, "nodes" | "writeCopiesMin">, Pick<LevelReports, "machines"> {
  readonly voterCount: number;
  readonly logBytes: number;
}

/**
 * Whether the cluster is fit for staging: a commit is on as many masters as a write needs nodes, and on at least two; and
 * the bytes can go on to their full number of nodes.
 */
export function allowsStaging(tables: TableReader, view: StagingView): boolean {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined || !hasLevel(tables, featureLevels.devices)) return false;
  const majority = Math.floor(view.voterCount / 2) + 1;
  if (majority < Math.max(2, view.writeCopiesMin) || view.logBytes > logBytesMax) return false;
  // Nodes of earlier releases take no chunks from a master, and the feature level does not wait for them.
  const levels = listMachines(tables).map(({ machineId }) => view.machines.conditionOf(machineId)?.featureLevel ?? 0);
  if (levels.some((level) => level < featureLevels.devices)) return false;
  const usable = placementNodes(tables, view).filter((node) => !placementObstacle(node, cluster.chunkSizeBytes));
  return usable.length >= cluster.replication;
}
