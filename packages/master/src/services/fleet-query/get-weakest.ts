import { create } from "@bufbuild/protobuf";
import { clusterUsageOf } from "@holdfast/domain/kernel";
import {
  GetWeakestResponseSchema,
  WeakPointSchema,
  type GetWeakestResponse,
  type WeakPoint,
} from "@holdfast/proto/fleet/v1/fleet";
import { withoutNodes } from "../../controllers/what-if/change-nodes.ts";
import { forecast, type Scenario } from "../../controllers/what-if/forecast.ts";
import { findWeakest, type WeakSpot } from "../../controllers/what-if/weakest.ts";
import { diskOfMasters } from "../cluster-warnings.ts";
import { countFiles } from "./files-at-risk.ts";
import type { FleetRead } from "./fleet-read.ts";
import { inSlices } from "./in-slices.ts";
import { readScenario } from "./read-scenario.ts";

/** Returns the node, pair of nodes, zone and disk whose failure would do the most damage. */
export async function getWeakest(read: FleetRead): Promise<GetWeakestResponse> {
  const now = await readScenario(read);
  const mastersGroup = await findMastersGroup(read, now);
  const { node, pair, zone, disk } = await inSlices(findWeakest(now.nodes, now.sets, mastersGroup), read);
  await read.pause();
  const baseline: Baseline = { now, mastersGroup, lostKeys: new Set(forecast(now).lostSets.map((set) => set.key)) };
  return create(GetWeakestResponseSchema, {
    node: node && (await toWire(node, baseline, read)),
    pair: pair && (await toWire(pair, baseline, read)),
    zone: zone && (await toWire(zone, baseline, read)),
    disk: disk && (await diskToWire(disk, baseline, read)),
    index: BigInt(read.index),
  });
}

/**
 * Returns the disk group of the nodes that share a disk with all masters. Returns undefined if the masters use
 * different disks, or if no node uses their disk.
 */
async function findMastersGroup({ masters, observer }: FleetRead, { nodes }: Scenario): Promise<number | undefined> {
  const fileSystemId = diskOfMasters(await masters());
  const usesDisk = (nodeId: number): boolean =>
    observer.lastReport(nodeId)?.details?.disks.some((disk) => disk.fileSystemId === fileSystemId) === true;
  return fileSystemId === undefined ? undefined : nodes.find(({ nodeId }) => usesDisk(nodeId))?.diskGroup;
}

interface Baseline {
  readonly now: Scenario;
  readonly mastersGroup: number | undefined;
  /** Copy sets that are already lost. */
  readonly lostKeys: ReadonlySet<string>;
}

/**
 * Describes the loss of a disk. If all masters are on that disk, every file is lost, because only the masters know
 * which chunks belong to a file.
 */
async function diskToWire(disk: WeakSpot, baseline: Baseline, read: FleetRead): Promise<WeakPoint> {
  const point = await toWire(disk, baseline, read);
  const holdsMasters = baseline.now.nodes.some(
    ({ nodeId, diskGroup }) => diskGroup === baseline.mastersGroup && disk.nodeIds.includes(nodeId),
  );
  if (holdsMasters) point.filesLost = BigInt(clusterUsageOf(read.tables).fileCount);
  return point;
}

async function toWire(spot: WeakSpot, { now, lostKeys }: Baseline, read: FleetRead): Promise<WeakPoint> {
  const { store, tables, signal, pause } = read;
  await pause();
  const sets = forecast(withoutNodes(now, spot.nodeIds)).lostSets.filter((set) => !lostKeys.has(set.key));
  const files = await countFiles(store, tables, { sets, signal });
  const nodes = now.nodes.filter(({ nodeId }) => spot.nodeIds.includes(nodeId));
  const byName = nodes.toSorted((left, right) => left.name.localeCompare(right.name, "en", { numeric: true }));
  return create(WeakPointSchema, {
    nodeIds: byName.map(({ nodeId }) => nodeId),
    zone: spot.zone ?? "",
    chunksLost: BigInt(spot.chunksLost),
    chunksAtOne: BigInt(spot.chunksAtOne),
    filesLost: BigInt(files.count),
  });
}
