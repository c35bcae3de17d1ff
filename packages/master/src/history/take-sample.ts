import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  HistorySampleSchema,
  NodeSampleSchema,
  type HistorySample,
  type NodeSample,
} from "@holdfast/proto/fleet/v1/fleet";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { CopySetSource } from "../application/copy-set-index.ts";
import { readProgress } from "../application/fold-entry.ts";
import { countChunks } from "../observed/count-chunks.ts";
import type { RepairProgress } from "../controllers/repair/progress.ts";
import { listNodes, type NodeRow } from "../domain/cluster/nodes/tables.ts";
import { readerOf } from "../domain/store/tables.ts";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import { wireLiveness } from "../observed/node-to-wire.ts";

export interface SampleOptions {
  readonly store: KeyValueStore;
  readonly copySets: CopySetSource;
  readonly observer: FleetObserver;
  readonly progress: RepairProgress;
  readonly clock: Clock;
  /** Rate since the last call. */
  readonly commandsPerSecond: () => number;
}

/**
 * The current state of the cluster, as the leader sees it. Cost: proportional to the number of nodes and copy sets.
 * Errors: `unavailable` until every node has reported to a new leader; the sample would show the others as empty.
 */
export async function takeSample(options: SampleOptions): Promise<HistorySample> {
  const { store, copySets, observer, progress, clock, commandsPerSecond } = options;
  const tables = readerOf(store);
  const chunks = await countChunks(copySets, tables);
  const rows = listNodes(tables);
  if (rows.some((row) => observer.livenessOf(row) === "unknown"))
    throw new HoldfastError("unavailable", "Not all nodes have reported yet.");
  const observed = observer.observedNodes();
  const capacityOf = (row: NodeRow): number => observed.get(row.nodeId)?.capacityBytes ?? row.capacityBytes;
  const repair = progress.get();
  const nodes = rows.map((row) => sampleNode(row, observer));
  const atMs = Math.max(Math.floor(clock.wallMs()), readProgress(tables).atMs);
  return create(HistorySampleSchema, {
    atMs: BigInt(atMs),
    chunksHealthy: chunks.healthy,
    chunksUnder: chunks.under,
    chunksOver: chunks.over,
    chunksMissing: chunks.missing,
    repairWaiting: BigInt(repair.waitingChunks),
    repairActive: BigInt(repair.activeChunks),
    copyBytesPerSecond: BigInt(progress.copyBytesPerSecond()),
    nodesLive: rows.filter((row) => observer.livenessOf(row) === "live").length,
    nodesTotal: rows.length,
    usedBytes: nodes.reduce((sum, node) => sum + node.usedBytes, 0n),
    capacityBytes: BigInt(rows.reduce((sum, row) => sum + capacityOf(row), 0)),
    waitingBytes: BigInt([...observed.values()].reduce((sum, node) => sum + node.waitingBytes, 0)),
    commandsPerSecond: Math.round(commandsPerSecond()),
    nodes,
  });
}

function sampleNode(row: NodeRow, observer: FleetObserver): NodeSample {
  const last = observer.lastReport(row.nodeId);
  const latency = last?.details?.latency;
  return create(NodeSampleSchema, {
    nodeId: row.nodeId,
    usedBytes: BigInt(last?.load?.usedBytes ?? 0),
    chunkCount: BigInt(last?.load?.chunkCount ?? 0),
    writeBytesPerSecond: BigInt(latency?.writeBytesPerSecond ?? 0),
    readBytesPerSecond: BigInt(latency?.readBytesPerSecond ?? 0),
    writeP95TenthMs: latency?.writeP95TenthMs ?? 0,
    readP95TenthMs: latency?.readP95TenthMs ?? 0,
    liveness: wireLiveness[observer.livenessOf(row)],
  });
}
