import { create } from "@bufbuild/protobuf";
import { compareBytes } from "@holdfast/base";
import { listNodes, replicasCount } from "@holdfast/domain/cluster";
import { clusterClassOf, clusterTable, clusterUsageOf, readCounter, readHousekeeping } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { nameSortKey } from "@holdfast/domain/tree";
import {
  FileCountsSchema,
  GetClusterStatusResponseSchema,
  RepairStatusSchema,
  type GetClusterStatusResponse,
  type RepairStatus,
} from "@holdfast/proto/master/v1/status";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import type { ReadGate } from "../application/read-gate.ts";
import type { FleetProgress } from "../controllers/fleet-progress.ts";
import { pausedReason } from "../controllers/repair/plan.ts";
import type { RepairNumbers } from "../controllers/repair/progress.ts";
import type { StagingController } from "../controllers/staging/staging-controller.ts";
import type { CopySetSource } from "../indexes/copy-set-index.ts";
import type { PackIndex } from "../indexes/pack-index.ts";
import { countChunks } from "../observed/count-chunks.ts";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import { requireLeader, type Leadership } from "../observed/leadership.ts";
import { nodeToWire } from "../observed/node-to-wire.ts";
import { cached } from "./cached.ts";
import { warningsOf } from "./cluster-warnings.ts";
import type { MasterList } from "./master-list.ts";
import { countIntact, describeProtection, findConvertingSets, readProtectionView } from "./storage/protection.ts";

export interface ClusterStatusOptions {
  readonly gate: ReadGate;
  readonly leadership: Leadership;
  readonly store: KeyValueStore;
  readonly copySets: CopySetSource;
  readonly packs: Pick<PackIndex, "deadBytes">;
  readonly observer: FleetObserver;
  readonly clock: Clock;
  readonly clusterClock: Clock;
  readonly masters: MasterList;
  readonly writeCopiesMin: number;
  readonly repair: () => RepairNumbers;
  readonly fleetProgress: FleetProgress;
  readonly staging: Pick<StagingController, "untilMoved">;
}

/**
 * Returns the state of the cluster as the leader sees it. Throws `notLeader`, `unavailable`, `deadline` or `cancelled`.
 */
export type ClusterStatus = (signal: AbortSignal) => Promise<GetClusterStatusResponse>;

/**
 * Implements GetClusterStatus. Its cost depends on the number of nodes and copy sets, but not on the number of chunks
 * or files.
 */
export function createClusterStatus(options: ClusterStatusOptions): ClusterStatus {
  const { clock, store } = options;
  const tables = readerOf(store);
  const chunks = cached(clock, () => assessChunks(options, tables));
  return async (signal) => {
    requireLeader(options.leadership);
    await options.gate.pass({ atLeastIndex: 0, signal });
    const stagedFileCount = await options.staging.untilMoved();
    const masters = await options.masters();
    const cluster = tables.get(clusterTable, []);
    const storageClass = clusterClassOf(tables);
    const rows = listNodes(tables);
    const lastNodeId = readCounter(tables, "id:node");
    const repair = options.repair();
    // The key changes when a node goes offline or returns and when repair advances, so that cached counts never
    // contradict either of them.
    const standings = rows.map((row) => Number(replicasCount(row))).join("");
    const cacheKey = `${storageClass} ${standings} ${repair.waitingChunks + repair.activeChunks}`;
    const { health, protection } = await chunks(cacheKey);
    // Parity chunks are repaired, but are missing from `health`.
    const shortCountMax = protection.hasStripes ? Infinity : Number(health.under);
    const usage = clusterUsageOf(tables);
    const nodes = rows
      .map((row) => ({ row, sortKey: nameSortKey(row.name) }))
      .sort((left, right) => compareBytes(left.sortKey, right.sortKey))
      .map(({ row }) => nodeToWire(row, tables, options.observer));
    const deadPackBytes = options.packs.deadBytes();
    return create(GetClusterStatusResponseSchema, {
      masters: [...masters],
      nodes,
      lastNodeId,
      chunks: health,
      protection,
      storageClass,
      files: create(FileCountsSchema, { total: BigInt(usage.fileCount), bytes: BigInt(usage.bytes) }),
      clusterId: cluster?.clusterId ?? "",
      replication: cluster?.replication ?? 0,
      chunkSizeBytes: cluster?.chunkSizeBytes ?? 0,
      index: BigInt(readProgress(tables).appliedIndex),
      repair: repairToWire(repair, readHousekeeping(tables).isRepairPaused, shortCountMax),
      observedAtMs: BigInt(Math.floor(options.clusterClock.wallMs())),
      writeCopiesMin: Math.min(options.writeCopiesMin, cluster?.replication ?? options.writeCopiesMin),
      ...(deadPackBytes === undefined ? {} : { deadPackBytes: BigInt(deadPackBytes) }),
      stagedFileCount,
      cautions: [...warningsOf(masters, nodes)],
    });
  };
}

async function assessChunks({ copySets, fleetProgress }: ClusterStatusOptions, tables: TableReader) {
  const sets = await copySets.sets();
  const view = readProtectionView(tables);
  const converting = BigInt(countIntact(findConvertingSets(tables, sets, fleetProgress), view));
  return { health: { ...countChunks(sets, tables), converting }, protection: describeProtection(sets, view) };
}

function repairToWire(numbers: RepairNumbers, isPaused: boolean, shortCountMax: number): RepairStatus {
  // `numbers` describe the last repair step, and an administrator may have resumed repair since then.
  // More chunks may also have been repaired.
  const isResumed = numbers.stoppedReason === pausedReason && !isPaused;
  const waitingChunks = Math.min(numbers.waitingChunks, shortCountMax);
  const { lastResult } = numbers;
  return create(RepairStatusSchema, {
    waitingChunks: BigInt(waitingChunks),
    activeChunks: BigInt(Math.min(numbers.activeChunks, shortCountMax - waitingChunks)),
    beganAtMs: BigInt(numbers.beganAtMs ?? 0),
    lastResult: lastResult && {
      doneBytes: BigInt(lastResult.doneBytes),
      durationMs: BigInt(lastResult.durationMs),
      beganAtMs: BigInt(lastResult.beganAtMs),
      endedAtMs: BigInt(lastResult.endedAtMs),
    },
    bytesPerSecond: BigInt(numbers.bytesPerSecond),
    remainingMs: BigInt(numbers.remainingMs),
    leftBytes: BigInt(numbers.leftBytes),
    doneBytes: BigInt(numbers.doneBytes),
    limit: numbers.limit,
    stoppedReason: isResumed ? "" : numbers.stoppedReason,
  });
}
