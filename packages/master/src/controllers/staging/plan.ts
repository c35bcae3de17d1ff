import { placementNodes, placementObstacle } from "@holdfast/domain/cluster";
import { clusterTable, type DecideContext } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";

/**
 * No more files are staged once the Raft log exceeds this size. The limit is needed because staged content stays in the
 * log until the log is compacted, and compaction is triggered by the number of log entries rather than by their size.
 */
const logBytesMax = 256 * 2 ** 20;

/** The state of the masters and nodes that determines whether files may be staged. */
export interface StagingView extends Pick<DecideContext, "nodes" | "writeCopiesMin"> {
  readonly voterCount: number;
  readonly logBytes: number;
}

/**
 * Whether files may be staged. A staged file is stored only on the masters, so a Raft majority must consist of at least
 * two masters, and of at least as many masters as a write needs replicas. There must also be enough usable nodes for
 * all replicas of a pack.
 */
export function allowsStaging(tables: TableReader, view: StagingView): boolean {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return false;
  const majority = Math.floor(view.voterCount / 2) + 1;
  if (majority < Math.max(2, view.writeCopiesMin) || view.logBytes > logBytesMax) return false;
  const usable = placementNodes(tables, view).filter((node) => !placementObstacle(node, cluster.chunkSizeBytes));
  return usable.length >= cluster.replication;
}
