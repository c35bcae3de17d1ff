import { create } from "@bufbuild/protobuf";
import { measureDisks, sumDisks, sumOf } from "@holdfast/base";
import { CapacitySchema, type Capacity } from "@holdfast/proto/machines/v1/machines";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness, type Node } from "@holdfast/proto/model/v1/model";
import type { CountedSet } from "../../domain/cluster/chunks/counted-set.ts";
import { roomForFiles, roomForUploads } from "../../domain/cluster/nodes/room.ts";
import { freeBytesAmong } from "../../domain/cluster/nodes/shared-disks.ts";
import { unfinishedTable } from "../../domain/files/tree/upload-tables.ts";
import { folderSumsTable } from "../../domain/files/tree/usage.ts";
import { idsIn } from "../../domain/kernel/groups.ts";
import { usageTable } from "../../domain/kernel/state.ts";
import { teamsSet, usersSet, usersTable } from "../../domain/kernel/users.ts";
import type { TableReader } from "../../domain/store/tables.ts";

/** What all accounts store, each byte counted once. */
export interface StoredBytes {
  /** Current versions outside the trash. */
  readonly fileBytes: number;
  /** The trash and older versions. */
  readonly trashBytes: number;
  readonly uploadBytes: number;
}

export interface CapacityInput {
  readonly status: GetClusterStatusResponse;
  readonly sets: readonly Omit<CountedSet, "key">[];
  readonly stored: StoredBytes;
}

/** Adds up what all accounts and team folders store. It reads three rows for each of them. */
export function readStoredBytes(tables: TableReader): StoredBytes {
  let fileBytes = 0;
  let uploadBytes = 0;
  for (const userId of [...idsIn(tables, usersSet), ...idsIn(tables, teamsSet)]) {
    const user = tables.get(usersTable, [userId]);
    if (user === undefined) continue;
    fileBytes += tables.get(folderSumsTable, [user.rootEntryId])?.bytes ?? 0;
    const { bytes = 0, linkBytes = 0 } = tables.get(unfinishedTable, [userId]) ?? {};
    uploadBytes += bytes + linkBytes;
  }
  return { fileBytes, uploadBytes, trashBytes: Math.max(0, (tables.get(usageTable, [0])?.bytes ?? 0) - fileBytes) };
}

/** What fills the disks of the nodes that report, and how many more files fit. See `Capacity` in machines.proto. */
export function describeCapacity(input: CapacityInput): Capacity {
  const { nodes } = input.status;
  const disks = measureDisks(nodes);
  const { sizeBytes, usedBytes, waitingBytes, otherBytes, freeBytes } = sumDisks(disks);
  const { files, replicas, trash, uploads } = splitUsed(input, usedBytes);
  // The free space is unknown while a node that is not dead has yet to report.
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
    ...(isReportPending ? {} : roomOf(input)),
  });
}

/**
 * Divides the bytes of replicas by what needs them. Files and older versions can share chunks, so the bytes that
 * uploads do not account for are divided between these two in proportion to their sizes.
 */
function splitUsed({ status, sets, stored }: CapacityInput, usedBytes: number) {
  const reporting = new Set(status.nodes.filter(({ isSilent }) => !isSilent).map(({ nodeId }) => nodeId));
  let onceBytes = 0;
  let allBytes = 0;
  for (const { nodeIds, heldBytes } of sets) {
    let count = 0;
    for (const nodeId of nodeIds) if (reporting.has(nodeId)) count += 1;
    onceBytes += count === 0 ? 0 : heldBytes;
    allBytes += count * heldBytes;
  }
  const replicasEach = onceBytes === 0 ? 1 : allBytes / onceBytes;
  const neededBytes = Math.max(0, Math.min(usedBytes, allBytes) - Number(status.deadPackBytes ?? 0));
  const uploads = Math.min(neededBytes, Math.round(stored.uploadBytes * replicasEach));
  const trashShare = stored.trashBytes / Math.max(1, stored.trashBytes + stored.fileBytes);
  const trash = Math.round((neededBytes - uploads) * trashShare);
  const files = Math.round((neededBytes - uploads - trash) / replicasEach);
  return { files, replicas: neededBytes - uploads - trash - files, trash, uploads };
}

/**
 * Estimates the capacity of the nodes that do not report. The log does not say which nodes share a disk, so a host
 * counts once. It does not count if one of its nodes reports, or if other nodes report its last known disks, as with
 * containers.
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
function roomOf(input: CapacityInput): Partial<Pick<Capacity, "roomBytes" | "zoneRoomBytes" | "firstFullZone">> {
  const { status } = input;
  const { replication, writeCopiesMin, repair } = status;
  const usable = status.nodes.filter(
    ({ isSilent, intent, diskState }) => !isSilent && intent === Intent.ACTIVE && diskState !== "failed",
  );
  const writable = usable.filter(({ diskState }) => diskState !== "full");
  const freeByNode = new Map(freeBytesAmong(writable).map((freeBytes, place) => [writable[place], freeBytes]));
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

/** The bytes that repair will put into a zone: a missing replica goes to one of the zones that have none. */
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
