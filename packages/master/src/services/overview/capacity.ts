import { create } from "@bufbuild/protobuf";
import { measureDisks, sumDisks, sumOf } from "@holdfast/base";
import { CapacitySchema, type Capacity } from "@holdfast/proto/machines/v1/machines";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness, type Node } from "@holdfast/proto/model/v1/model";
import type { CountedSet } from "../../domain/cluster/chunks/counted-set.ts";
import { roomForFiles, roomForUploads } from "../../domain/cluster/nodes/room.ts";
import { freeBytesAmong } from "../../domain/cluster/nodes/shared-disks.ts";
import { unfinishedTable } from "../../domain/files/tree/upload-tables.ts";
import { folderSumsTable, trashSumsTable } from "../../domain/files/tree/usage.ts";
import { usageTable } from "../../domain/kernel/state.ts";
import { teamsSet, usersSet, usersTable } from "../../domain/kernel/users.ts";
import { idsIn } from "../../domain/store/ordered-index.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { hasDiskFailed, isDiskFull } from "./states.ts";

/** The total size of the data in all accounts, without replication. */
export interface StoredBytes {
  /** Current versions outside the trash. */
  readonly fileBytes: number;
  /** The trash and older versions. */
  readonly trashBytes: number;
  readonly trashedFileCount: number;
  readonly uploadBytes: number;
}

export interface CapacityInput {
  readonly status: GetClusterStatusResponse;
  readonly sets: readonly Omit<CountedSet, "key">[];
  readonly stored: StoredBytes;
}

/** Adds up the data of all accounts and team folders. It reads four rows for each of them. */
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

/** Describes how the disks of the online nodes are used, and how much more fits. See `Capacity` in machines.proto. */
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
 * Divides the bytes of replicas into uploads, current files and the trash. A current file can share chunks with a
 * trashed copy or an older version. Those chunks count for the current file, because emptying the trash would not free
 * them.
 */
function splitUsed({ status, sets, stored }: CapacityInput, usedBytes: number) {
  const reporting = new Set(status.nodes.filter(({ isSilent }) => !isSilent).map(({ nodeId }) => nodeId));
  let uniqueBytes = 0;
  let replicatedBytes = 0;
  for (const { nodeIds, heldBytes } of sets) {
    let count = 0;
    for (const nodeId of nodeIds) if (reporting.has(nodeId)) count += 1;
    uniqueBytes += count === 0 ? 0 : heldBytes;
    replicatedBytes += count * heldBytes;
  }
  const meanReplicas = uniqueBytes === 0 ? 1 : replicatedBytes / uniqueBytes;
  const neededBytes = Math.max(0, Math.min(usedBytes, replicatedBytes) - Number(status.deadPackBytes ?? 0));
  const uploads = Math.min(neededBytes, Math.round(stored.uploadBytes * meanReplicas));
  const beyondFilesBytes = Math.max(0, neededBytes - uploads - stored.fileBytes * meanReplicas);
  const trash = Math.round(Math.min(beyondFilesBytes, stored.trashBytes * meanReplicas));
  const files = Math.round((neededBytes - uploads - trash) / meanReplicas);
  return { files, replicas: neededBytes - uploads - trash - files, trash, uploads };
}

/**
 * Estimates the capacity of the nodes that are not reporting. The log does not say which nodes share a disk, so each
 * host is counted once. A host is skipped if one of its nodes is reporting, or if other nodes report the host's last
 * known disks, as happens with containers.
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

/** Returns how many bytes of files still fit after repair, in total and with every replica in a different zone. */
function estimateFreeSpace(
  input: CapacityInput,
): Partial<Pick<Capacity, "roomBytes" | "zoneRoomBytes" | "firstFullZone">> {
  const { status } = input;
  const { replication, writeCopiesMin, repair } = status;
  const usable = status.nodes.filter(
    ({ isSilent, intent, diskState }) => !isSilent && intent === Intent.ACTIVE && !hasDiskFailed(diskState),
  );
  const writable = usable.filter(({ diskState }) => !isDiskFull(diskState));
  const freeByNode = new Map(freeBytesAmong(writable).map((freeBytes, position) => [writable[position], freeBytes]));
  const freeOf = (node: Node) => freeByNode.get(node) ?? 0;
  const repairBytes = Math.ceil(Number(repair?.leftBytes ?? 0) / Math.max(1, replication));
  const roomBytes = Math.max(0, roomForUploads(usable.map(freeOf), { replication, writeCopiesMin }) - repairBytes);
  const freeByZone = new Map<string, number>();
  for (const node of usable) freeByZone.set(node.zone, (freeByZone.get(node.zone) ?? 0) + freeOf(node));
  if (replication < 2 || freeByZone.size < replication) return { roomBytes: BigInt(roomBytes) };
  const repairBytesIn = planRepairByZone(input, new Set(freeByZone.keys()));
  const zones = [...freeByZone]
    .map(([zone, freeBytes]) => ({ zone, freeBytes: Math.max(0, freeBytes - repairBytesIn(zone)) }))
    .sort((left, right) => left.freeBytes - right.freeBytes);
  const zoneFreeBytes = zones.map(({ freeBytes }) => freeBytes);
  const zoneRoomBytes = roomForFiles(zoneFreeBytes, replication);
  return {
    roomBytes: BigInt(roomBytes),
    zoneRoomBytes: BigInt(Math.min(roomBytes, zoneRoomBytes)),
    firstFullZone: zones[0]?.zone ?? "",
  };
}

/**
 * Returns a function that estimates how many bytes repair will copy into a zone. Repair puts a missing replica into one
 * of the zones that have no replica of that chunk.
 */
function planRepairByZone({ status, sets }: CapacityInput, zones: ReadonlySet<string>): (zone: string) => number {
  const zoneOf = new Map(status.nodes.filter(({ isSilent }) => !isSilent).map(({ nodeId, zone }) => [nodeId, zone]));
  let everyZoneBytes = 0;
  const sparedBytes = new Map<string, number>();
  for (const { nodeIds, heldBytes } of status.chunks?.under === 0n ? [] : sets) {
    const holding = nodeIds.flatMap((nodeId) => zoneOf.get(nodeId) ?? []);
    if (holding.length === 0 || holding.length >= status.replication) continue;
    const spared = new Set(holding.filter((zone) => zones.has(zone)));
    const eachBytes = (heldBytes * (status.replication - holding.length)) / (zones.size - spared.size);
    everyZoneBytes += eachBytes;
    for (const zone of spared) sparedBytes.set(zone, (sparedBytes.get(zone) ?? 0) + eachBytes);
  }
  return (zone) => everyZoneBytes - (sparedBytes.get(zone) ?? 0);
}
