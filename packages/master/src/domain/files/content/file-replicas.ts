import { HoldfastError, must } from "@holdfast/base";
import { GetFileReplicasResponseSchema, type GetFileReplicasResponse } from "@holdfast/proto/master/v1/content";
import { messageOf } from "@holdfast/proto/plain";
import { chunkAvailability, type Availability } from "../../cluster/chunks/availability.ts";
import { chunkTable } from "../../cluster/chunks/tables.ts";
import { replicasCount } from "../../cluster/nodes/standing.ts";
import { nodeIntent, nodeTable, type NodeRow } from "../../cluster/nodes/tables.ts";
import type { Slices } from "../../kernel/feature.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { unreadableToWire } from "../tree/entry-message.ts";
import { entryKind, type EntryRecord } from "../tree/entry-record.ts";
import { readVersion } from "../tree/versions.ts";

/** The query yields to other work after this many chunks. */
const sliceChunks = 500;
const listedNodesMax = 64;
/** The most chunk ids that are listed for one node. */
const listedChunksMax = 4096;

interface NodeReplicas {
  readonly node: NodeRow;
  chunkCount: number;
  /** The ids of the first `listedChunksMax` chunks. */
  readonly chunkIds: number[];
}

/**
 * Counts the replicas of a file's current version. It reads the row of every chunk, but the size of the answer is
 * bounded.
 */
export function* countFileReplicas(tables: TableReader, entry: EntryRecord): Slices<GetFileReplicasResponse> {
  if (entry.kind !== entryKind.file)
    throw new HoldfastError("invalidArgument", "Only files have replicas. Choose a file instead of a folder.");
  const { chunkIds, offsetBytes } = must(readVersion(tables, entry.versionId), "a file has a version");
  if (chunkIds.length === 0) return messageOf(GetFileReplicasResponseSchema, { replicas: {} });
  const { clusterId, replication } = must(tables.get(clusterTable, []), "a cluster with files is initialised");
  const holders = new Map<number, NodeReplicas>();
  let replicaCount = Infinity;
  let shortChunkCount = 0;
  let worst: Availability = "readable";
  for (const [position, chunkId] of chunkIds.entries()) {
    if (position > 0 && position % sliceChunks === 0) yield;
    const chunk = must(tables.get(chunkTable, [chunkId]), "a version's chunks are placed");
    let count = 0;
    for (const nodeId of chunk.confirmedNodeIds) {
      const holder = holders.get(nodeId) ?? emptyReplicasOf(tables, nodeId);
      if (holder === undefined) continue;
      holders.set(nodeId, holder);
      if (++holder.chunkCount <= listedChunksMax) holder.chunkIds.push(chunkId);
      if (replicasCount(holder.node)) count++;
    }
    replicaCount = Math.min(replicaCount, count);
    if (count < replication) shortChunkCount++;
    if (count === 0 && worst !== "lost") worst = chunkAvailability(tables, chunkId, chunk);
  }
  const listed = [...holders.values()].sort((one, other) => other.chunkCount - one.chunkCount).slice(0, listedNodesMax);
  return messageOf(GetFileReplicasResponseSchema, {
    replicas: {
      chunkCount: chunkIds.length,
      isPacked: offsetBytes !== undefined,
      replicaCount,
      wantedReplicaCount: replication,
      shortChunkCount,
      unreadable: unreadableToWire[worst],
      nodes: listed.map(({ node, chunkCount }) => ({
        name: node.name,
        zone: node.zone,
        chunkCount,
        isAway: !replicasCount(node),
      })),
      nodeCount: holders.size,
    },
    nodeChunks: listed.map((holder) => ({
      address: holder.node.address,
      chunkIds: holder.chunkCount > listedChunksMax ? [] : holder.chunkIds,
    })),
    clusterId,
  });
}

/** Returns an empty tally for a node, or undefined if the node was removed. */
function emptyReplicasOf(tables: TableReader, nodeId: number): NodeReplicas | undefined {
  const node = tables.get(nodeTable, [nodeId]);
  return node === undefined || node.intent === nodeIntent.removed ? undefined : { node, chunkCount: 0, chunkIds: [] };
}
