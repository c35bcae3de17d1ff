import { parseStorageClass, stripeShapeOf, sumOf, type StripeShape } from "@holdfast/base";
import {
  failuresLeft,
  freeBytesAmong,
  nodesOf,
  replicasWanted,
  roomForFiles,
  roomForUploads,
  type CountedSet,
} from "@holdfast/domain/cluster";
import type { Capacity, Machine } from "@holdfast/proto/machines/v1/machines";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { Intent, type Node } from "@holdfast/proto/model/v1/model";
import { machineOfNodes } from "./machines.ts";
import { hasDiskFailed, isDiskFull } from "./states.ts";

/** The state of the cluster from which the free space is estimated. */
export interface FreeSpaceInput {
  readonly status: GetClusterStatusResponse;
  readonly machines: readonly Pick<Machine, "nodeIds">[];
  readonly sets: readonly Omit<CountedSet, "key">[];
}

/**
 * Estimates how many bytes of files can still be stored once repair has finished. If the cluster has enough zones, it
 * also estimates how many bytes can be stored with each replica in a different zone.
 */
export function estimateFreeSpace(
  input: FreeSpaceInput,
): Partial<Pick<Capacity, "roomBytes" | "zoneRoomBytes" | "firstFullZone">> {
  const { status } = input;
  const { replication, writeCopiesMin, repair } = status;
  const usable = status.nodes.filter(
    ({ isSilent, intent, diskState }) => !isSilent && intent === Intent.ACTIVE && !hasDiskFailed(diskState),
  );
  const writable = usable.filter(({ diskState }) => !isDiskFull(diskState));
  const freeByNode = new Map(freeBytesAmong(writable).map((freeBytes, position) => [writable[position], freeBytes]));
  const freeOf = (node: Node) => freeByNode.get(node) ?? 0;
  const machineOf = machineOfNodes(input.machines);
  const freeOfMachines = [...Map.groupBy(usable, ({ nodeId }) => machineOf(nodeId)).values()].map((nodes) =>
    sumOf(nodes, freeOf),
  );
  const storageClass = parseStorageClass(status.storageClass);
  const shape = storageClass && stripeShapeOf(storageClass, freeOfMachines.length);
  const repairBytes = Number(repair?.leftBytes ?? 0);
  const replicatedRoomBytes =
    roomForUploads(usable.map(freeOf), { replication, writeCopiesMin }) -
    Math.ceil(repairBytes / Math.max(1, replication));
  const stripedRoomBytes = shape === undefined ? 0 : roomForStripes(freeOfMachines, shape) - repairBytes;
  const roomBytes = Math.max(0, replicatedRoomBytes, stripedRoomBytes);
  const freeByZone = new Map<string, number>();
  for (const node of usable) freeByZone.set(node.zone, (freeByZone.get(node.zone) ?? 0) + freeOf(node));
  if (replication < 2 || freeByZone.size < (shape === undefined ? replication : widthOf(shape)))
    return { roomBytes: BigInt(roomBytes) };
  const repairBytesIn = planRepairByZone(input, new Set(freeByZone.keys()));
  const zones = [...freeByZone]
    .map(([zone, freeBytes]) => ({ zone, freeBytes: Math.max(0, freeBytes - repairBytesIn(zone)) }))
    .sort((left, right) => left.freeBytes - right.freeBytes);
  const zoneFreeBytes = zones.map(({ freeBytes }) => freeBytes);
  const zoneRoomBytes = Math.max(
    roomForFiles(zoneFreeBytes, replication),
    shape ? roomForStripes(zoneFreeBytes, shape) : 0,
  );
  return {
    roomBytes: BigInt(roomBytes),
    zoneRoomBytes: BigInt(Math.min(roomBytes, zoneRoomBytes)),
    firstFullZone: zones[0]?.zone ?? "",
  };
}

function widthOf({ dataCount, parityCount }: StripeShape): number {
  return dataCount + parityCount;
}

/** Returns how many bytes of files fit into stripes whose members each go to a different machine or zone. */
function roomForStripes(freeBytes: readonly number[], shape: StripeShape): number {
  return shape.dataCount * roomForFiles(freeBytes, widthOf(shape));
}

/**
 * Returns a function that estimates how many bytes repair will copy into a zone. Repair puts a missing replica into one
 * of the zones that have no replica of that chunk and no other member of its stripe.
 */
function planRepairByZone({ status, sets }: FreeSpaceInput, zones: ReadonlySet<string>): (zone: string) => number {
  const zoneOf = new Map(status.nodes.filter(({ isSilent }) => !isSilent).map(({ nodeId, zone }) => [nodeId, zone]));
  let everyZoneBytes = 0;
  const sparedBytes = new Map<string, number>();
  const isReporting = (nodeId: number): boolean => zoneOf.has(nodeId);
  for (const set of status.chunks?.under === 0n ? [] : sets) {
    const missingCount = replicasWanted(set, status.replication) - set.nodeIds.filter(isReporting).length;
    if (missingCount <= 0 || failuresLeft(set, isReporting) < 0) continue;
    const holding = nodesOf(set).flatMap((nodeId) => zoneOf.get(nodeId) ?? []);
    const taken = new Set(holding.filter((zone) => zones.has(zone)));
    const spared = taken.size < zones.size ? taken : new Set<string>();
    const eachBytes = (set.heldBytes * missingCount) / (zones.size - spared.size);
    everyZoneBytes += eachBytes;
    for (const zone of spared) sparedBytes.set(zone, (sparedBytes.get(zone) ?? 0) + eachBytes);
  }
  return (zone) => everyZoneBytes - (sparedBytes.get(zone) ?? 0);
}
