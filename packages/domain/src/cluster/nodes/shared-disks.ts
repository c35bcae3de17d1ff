import { sumOf } from "@holdfast/base";

/** A disk as a node reports it. */
export interface ReportedDisk {
  /**
   * The id of the disk's file system, or an empty string if it is unknown. A disk without an id is assumed not to be
   * shared.
   */
  readonly fileSystemId: string;
  readonly freeBytes: number;
}

/** The storage that a node reports. */
export interface ReportedStorage {
  readonly nodeId: number;
  /** Whether the node is alive. A dead node gets no share of the free space on its disks. */
  readonly isAlive: boolean;
  readonly disks: readonly ReportedDisk[];
  /** The total over all of the node's disks. */
  readonly freeBytes: number;
  readonly capacityBytes: number;
}

/** A node's storage, with shared disks divided among their nodes. */
export interface RoomShare {
  /** The lowest id among the nodes on the same disk, or the node's own id if it does not share a disk. */
  readonly diskGroup: number;
  readonly freeBytes: number;
  readonly capacityBytes: number;
}

interface SharedDisk {
  lowestId: number;
  aliveCount: number;
  freeBytes: number;
}

/**
 * When several nodes share a disk, each node reports the disk's entire free space. This function divides that space
 * equally among the nodes, so that cluster totals count every disk only once. The cost is proportional to the number of
 * nodes and disks.
 */
export function shareDisks(nodes: readonly ReportedStorage[]): ReadonlyMap<number, RoomShare> {
  const shared = new Map<string, SharedDisk>();
  for (const { nodeId, isAlive, disks } of nodes) {
    for (const { fileSystemId, freeBytes } of disks) {
      if (fileSystemId === "") continue;
      const disk = shared.get(fileSystemId) ?? { lowestId: nodeId, aliveCount: 0, freeBytes: Infinity };
      shared.set(fileSystemId, disk);
      disk.lowestId = Math.min(disk.lowestId, nodeId);
      if (!isAlive) continue;
      disk.aliveCount += 1;
      // The nodes measured the disk's free space at different times, so use the smallest value to be safe.
      disk.freeBytes = Math.min(disk.freeBytes, freeBytes);
    }
  }
  return new Map(nodes.map((node) => [node.nodeId, shareOf(node, shared)]));
}

/** The storage of a node that takes new replicas. */
interface UsableRoom {
  /** The node's total free space. It is used only if none of the node's disks has a file system id. */
  readonly freeBytes: number | bigint;
  readonly disks: readonly { fileSystemId: string; state: string; freeBytes: number | bigint }[];
}

/**
 * Returns the free space of each given node, assuming that no other nodes store new replicas. If a drained or removed
 * node is on a shared disk, its share of the space goes to the other nodes on that disk.
 */
export function freeBytesAmong(nodes: readonly UsableRoom[]): readonly number[] {
  const reported = nodes.map((node, nodeId) => {
    const disks = node.disks
      .filter(({ state }) => state !== "failed")
      .map(({ fileSystemId, freeBytes }) => ({ fileSystemId, freeBytes: Number(freeBytes) }));
    const mayShare = disks.some(({ fileSystemId }) => fileSystemId !== "");
    const freeBytes = mayShare ? sumOf(disks, (disk) => disk.freeBytes) : Number(node.freeBytes);
    return { nodeId, isAlive: true, disks, freeBytes, capacityBytes: freeBytes };
  });
  return [...shareDisks(reported).values()].map(({ freeBytes }) => freeBytes);
}

/** Deducts from a node's storage the free space that belongs to the other nodes on its disks. */
function shareOf(node: ReportedStorage, shared: ReadonlyMap<string, SharedDisk>): RoomShare {
  let diskGroup = node.nodeId;
  let othersBytes = 0;
  for (const { fileSystemId, freeBytes } of node.disks) {
    const disk = shared.get(fileSystemId);
    if (disk === undefined) continue;
    diskGroup = Math.min(diskGroup, disk.lowestId);
    const ownBytes = node.isAlive ? disk.freeBytes / disk.aliveCount : 0;
    const otherNodeCount = disk.aliveCount - (node.isAlive ? 1 : 0);
    if (otherNodeCount > 0) othersBytes += Math.max(0, freeBytes - ownBytes);
  }
  const deductedBytes = Math.min(node.freeBytes, Math.floor(othersBytes));
  return { diskGroup, freeBytes: node.freeBytes - deductedBytes, capacityBytes: node.capacityBytes - deductedBytes };
}
