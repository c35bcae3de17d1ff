import {
  counted,
  describeStripeShape,
  diskFactorOf,
  machinesMinOf,
  replicaCountOf,
  storageClasses,
  stripeShapeOf,
  sumOf,
  type StorageClass,
} from "@holdfast/base";
import { checkStorageClass, countMachines, measureUsage, readConversion } from "@holdfast/domain/cluster";
import { isApplyingClasses } from "@holdfast/domain/files";
import { clusterClassOf, clusterTable } from "@holdfast/domain/kernel";
import {
  GetStorageResponseSchema,
  type GetStorageRequest,
  type GetStorageResponse,
} from "@holdfast/proto/fleet/v1/fleet";
import { messageOf } from "@holdfast/proto/plain";
import type { FleetProgress } from "../../controllers/fleet-progress.ts";
import { failuresSurvived } from "../../controllers/what-if/class-change.ts";
import { measureConversion } from "../storage/conversion.ts";
import { describeProtection, findConvertingSets, readProtectionView } from "../storage/protection.ts";
import type { FleetRead } from "./fleet-read.ts";
import { readScenario } from "./read-scenario.ts";

/** Returns the cluster's storage class, the classes on offer, the progress of the conversion and the space in use. */
export async function getStorage(
  request: GetStorageRequest,
  read: FleetRead,
  progress: FleetProgress,
): Promise<GetStorageResponse> {
  const { tables } = read;
  const { nodes, sets, replication } = await readScenario(read);
  const clusterClass = clusterClassOf(tables);
  const machineCount = countMachines(nodes.filter((node) => node.isActive));
  const usages = measureUsage(sets, clusterClass);
  const fileBytes = sumOf(usages, ({ replicatedBytes, stripedBytes }) => replicatedBytes + stripedBytes);
  const storedBytes = sumOf(usages, (usage) => usage.storedBytes);
  const protection = request.withProtection ? describeProtection(sets, readProtectionView(tables)) : undefined;
  return messageOf(GetStorageResponseSchema, {
    storageClass: clusterClass,
    offers: storageClasses.map((storageClass) => offerOf(storageClass, machineCount, read)),
    conversion: measureConversion({
      sets,
      nodes,
      clusterClass,
      replication,
      converting: findConvertingSets(tables, sets, progress),
      chunkSizeBytes: tables.get(clusterTable, [])?.chunkSizeBytes ?? 0,
      isPaused: readConversion(tables).isPaused,
      isApplying: isApplyingClasses(tables),
      stripeDelayMs: read.preset().stripeDelayMs,
      striping: progress.striping(),
      isShortOfRoomToDissolve: progress.isShortOfRoomToDissolve,
      repair: read.repair(),
    }),
    usages,
    fileBytes,
    storedBytes,
    diskUsePercent: fileBytes === 0 ? 0 : Math.round((100 * storedBytes) / fileBytes),
    machineCount,
    index: read.index,
    failuresLeft: protection?.failuresLeft,
    protectionText: protection?.sentence ?? "",
  });
}

function offerOf(storageClass: StorageClass, machineCount: number, { tables, observer }: FleetRead) {
  const checked = checkStorageClass(tables, storageClass, { nodes: observer.observedNodes() });
  const machinesMin = machinesMinOf(storageClass);
  const shape = stripeShapeOf(storageClass, Math.max(machineCount, machinesMin));
  return {
    storageClass,
    machinesMin,
    diskUsePercent: Math.round(100 * diskFactorOf(storageClass, machineCount)),
    failuresSurvived: failuresSurvived(storageClass, checked.ok ? machineCount : machinesMin),
    refusal: checked.ok ? "" : `This class requires ${machinesMin} machines, but the cluster has ${machineCount}.`,
    layout: shape === undefined ? counted(replicaCountOf(storageClass), "replica") : describeStripeShape(shape),
  };
}
