import { create } from "@bufbuild/protobuf";
import { measureDisks, sumDisks, sumOf } from "@holdfast/base";
import { failuresLeft, holdsFileData } from "@holdfast/domain/cluster";
import { teamsSet, usageTable, usersSet, usersTable } from "@holdfast/domain/kernel";
import { idsIn, type TableReader } from "@holdfast/domain/store";
import { folderSumsTable, trashSumsTable, unfinishedTable } from "@holdfast/domain/tree";
import { CapacitySchema, type Capacity } from "@holdfast/proto/machines/v1/machines";
import { Liveness, type Node } from "@holdfast/proto/model/v1/model";
import { estimateFreeSpace, type FreeSpaceInput } from "./free-space.ts";

/** The total size of the data in all accounts, without replication. */
export interface StoredBytes {
  /** The size of the current versions of files that are not in the trash. */
  readonly fileBytes: number;
  /** The size of trashed files and older versions. */
  readonly trashBytes: number;
  readonly trashedFileCount: number;
  readonly uploadBytes: number;
}

export interface CapacityInput extends FreeSpaceInput {
  readonly stored: StoredBytes;
}

/** Adds up the data of all accounts and team folders. This reads four rows for each account or team folder. */
export function readStoredBytes(tables: TableReader): StoredBytes {
  let fileBytes = 0;
  let trashedFileCount = 0;
  let uploadBytes = 0;
  for (const userId of [...idsIn(tables, usersSet), ...idsIn(tables, teamsSet)]) {
    const user = tables.get(usersTable, [userId]);
    if (user === undefined) continue;
    fileBytes += tables.get(folderSumsTable, [user.rootEntryId])?.bytes ?? 0;
    trashedFileCount += tables.get(trashSumsTable, [userId])?.fileCount ?? 0;
    const { bytes = 0, linkBytes = 0 } = tables.get(unfinishedTable, [userId]) ?? {};
    uploadBytes += bytes + linkBytes;
  }
  const trashBytes = Math.max(0, (tables.get(usageTable, [0])?.bytes ?? 0) - fileBytes);
  return { fileBytes, uploadBytes, trashBytes, trashedFileCount };
}

/**
 * Describes how the disks of the online nodes are used, and how much more data they can store. See `Capacity` in
 * machines.proto.
 */
export function describeCapacity(input: CapacityInput): Capacity {
  const { nodes } = input.status;
  const disks = measureDisks(nodes);
  const { sizeBytes, usedBytes, waitingBytes, otherBytes, freeBytes } = sumDisks(disks);
  const { files, replicas, trash, uploads } = splitUsed(input, usedBytes);
  // The free space is unknown until every node has either reported or gone offline.
  const isReportPending = nodes.some(({ isSilent, liveness }) => isSilent && liveness !== Liveness.DEAD);
  return create(CapacitySchema, {
    diskCount: disks.length,
    sizeBytes: BigInt(sizeBytes),
    fileBytes: BigInt(files),
    replicaBytes: BigInt(replicas),
    trashBytes: BigInt(trash),
    uploadBytes: BigInt(uploads),
    deletedBytes: BigInt(usedBytes - files - replicas - trash - uploads + waitingBytes),
    otherBytes: BigInt(otherBytes),
    freeBytes: BigInt(freeBytes),
    silentBytes: BigInt(silentBytesOf(nodes)),
    trashedFileCount: BigInt(input.stored.trashedFileCount),
    ...(isReportPending ? {} : estimateFreeSpace(input)),
  });
}

/**
 * Divides the used disk space into current files, their additional replicas and parity, the trash and unfinished uploads.
 * A current file can share chunks with a trashed copy or an older version. Shared chunks are attributed to the current
 * file, because emptying the trash would not free them.
 */
function splitUsed({ status, sets, stored }: CapacityInput, usedBytes: number) {
  const reporting = new Set(status.nodes.filter(({ isSilent }) => !isSilent).map(({ nodeId }) => nodeId));
  let uniqueBytes = 0;
  let replicatedBytes = 0;
  const isReporting = (nodeId: number): boolean => reporting.has(nodeId);
  for (const set of sets) {
    for (const nodeId of set.nodeIds) if (isReporting(nodeId)) replicatedBytes += set.heldBytes;
    if (holdsFileData(set) && failuresLeft(set, isReporting) >= 0) uniqueBytes += set.heldBytes;
  }
  const meanReplicas = uniqueBytes === 0 ? 1 : Math.max(1, replicatedBytes / uniqueBytes);
  const neededBytes = Math.max(0, Math.min(usedBytes, replicatedBytes) - Number(status.deadPackBytes ?? 0));
  const uploads = Math.min(neededBytes, Math.round(stored.uploadBytes * meanReplicas));
  const beyondFilesBytes = Math.max(0, neededBytes - uploads - stored.fileBytes * meanReplicas);
  const trash = Math.round(Math.min(beyondFilesBytes, stored.trashBytes * meanReplicas));
  const files = Math.round((neededBytes - uploads - trash) / meanReplicas);
  return { files, replicas: neededBytes - uploads - trash - files, trash, uploads };
}

/**
 * Estimates the capacity of the nodes that are not reporting. The log does not say which nodes share a disk, so each
 * host is counted once. A host is skipped if its disks are already counted, either because one of its nodes is
 * reporting or because nodes in other containers report the same disks.
 */
function silentBytesOf(nodes: readonly Node[]): number {
  const reported = new Set(
    nodes.flatMap(({ isSilent, disks }) => (isSilent ? [] : disks.map((disk) => disk.fileSystemId))),
  );
  const isCounted = ({ disks }: Node) =>
    disks.length > 0 && disks.every(({ fileSystemId }) => fileSystemId !== "" && reported.has(fileSystemId));
  const hosts = [...Map.groupBy(nodes, ({ ip, mac }) => `${ip} ${mac}`).values()];
  const silentHosts = hosts.filter((host) => host.every((node) => node.isSilent && !isCounted(node)));
  return sumOf(silentHosts, (host) => Math.max(...host.map(({ capacityBytes }) => Number(capacityBytes))));
}
