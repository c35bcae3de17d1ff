import { stagedContentBytesMax, tinyFileBytesMax } from "@holdfast/base";
import { placementNodes, placementObstacle } from "@holdfast/domain/cluster";
import { clusterTable, type DecideContext } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";

/**
 * Only tiny files are staged while the Raft log exceeds this size. The log can grow this large while a snapshot is being
 * written or sent.
 */
const logBytesMax = 2 ** 30;
/** The backlog may hold as many uploads as fit into this size, if each has the largest size that is still staged. */
const backlogBytesMax = 32 * 2 ** 20;

/** The state of the masters and nodes that determines whether files may be staged. */
export interface StagingView extends Pick<DecideContext, "nodes" | "writeCopiesMin"> {
  readonly voterCount: number;
  readonly logBytes: number;
}

/**
 * Whether files that are not tiny may be staged. A staged file is stored only on the masters, so a Raft majority must
 * consist of at least two masters, and of at least as many masters as a write needs replicas. There must also be enough
 * usable nodes for all replicas of a pack.
 */
export function allowsStaging(tables: TableReader, view: StagingView): boolean {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return false;
  const majority = Math.floor(view.voterCount / 2) + 1;
  if (majority < Math.max(2, view.writeCopiesMin) || view.logBytes > logBytesMax) return false;
  const usable = placementNodes(tables, view).filter((node) => !placementObstacle(node, cluster.chunkSizeBytes));
  return usable.length >= cluster.replication;
}

/** Returns the size of the largest upload to stage. `isOpen` means that `allowsStaging` holds and packs are written. */
export function largestStagedBytes({
  isOpen,
  stagedCount,
}: {
  readonly isOpen: boolean;
  readonly stagedCount: number;
}): number {
  const sizesBytes = isOpen ? [stagedContentBytesMax, tinyFileBytesMax] : [tinyFileBytesMax];
  return sizesBytes.find((sizeBytes) => stagedCount * sizeBytes < backlogBytesMax) ?? 0;
}
