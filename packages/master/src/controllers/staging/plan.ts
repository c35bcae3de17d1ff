import { placementObstacle } from "../../domain/cluster/chunks/placement/plan.ts";
import { placementNodes } from "../../domain/cluster/nodes/placement-nodes.ts";
import type { DecideContext } from "../../domain/kernel/decision.ts";
import { clusterTable } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";

/** Staged bytes stay in the log until it is compacted, which goes by the number of entries. */
const logBytesMax = 256 * 2 ** 20;

export interface StagingView extends Pick<DecideContext, "nodes" | "writeCopiesMin"> {
  readonly voterCount: number;
  readonly logBytes: number;
}

/**
 * Whether the cluster is fit for staging: a commit is on as many masters as a write needs nodes, and on at least two; and
 * the bytes can go on to their full number of nodes.
 */
export function allowsStaging(tables: TableReader, view: StagingView): boolean {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return false;
  const majority = Math.floor(view.voterCount / 2) + 1;
  if (majority < Math.max(2, view.writeCopiesMin) || view.logBytes > logBytesMax) return false;
  const usable = placementNodes(tables, view).filter((node) => !placementObstacle(node, cluster.chunkSizeBytes));
  return usable.length >= cluster.replication;
}
