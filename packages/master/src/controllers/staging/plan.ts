import { placementObstacle } from "../../domain/cluster/chunks/placement/plan.ts";
import { placementNodes } from "../../domain/cluster/nodes/placement-nodes.ts";
import type { DecideContext } from "../../domain/kernel/decision.ts";
import { clusterTable } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";

/**
 * No more files are staged once the Raft log is larger than this. The limit is needed because staged bytes stay in the
 * log until it is compacted, and compaction is triggered by the number of entries rather than their size.
 */
const logBytesMax = 256 * 2 ** 20;

export interface StagingView extends Pick<DecideContext, "nodes" | "writeCopiesMin"> {
  readonly voterCount: number;
  readonly logBytes: number;
}

/**
 * Whether files may be staged. A commit must reach at least two masters, and at least as many masters as the number of
 * nodes that a write requires. There must also be enough usable nodes for all replicas of the pack.
 */
export function allowsStaging(tables: TableReader, view: StagingView): boolean {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return false;
  const majority = Math.floor(view.voterCount / 2) + 1;
  if (majority < Math.max(2, view.writeCopiesMin) || view.logBytes > logBytesMax) return false;
  const usable = placementNodes(tables, view).filter((node) => !placementObstacle(node, cluster.chunkSizeBytes));
  return usable.length >= cluster.replication;
}
