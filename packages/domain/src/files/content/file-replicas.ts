import { HoldfastError, must } from "@holdfast/base";
import { GetFileReplicasResponseSchema, type GetFileReplicasResponse } from "@holdfast/proto/master/v1/content";
import { messageOf } from "@holdfast/proto/plain";
import { chunkAvailability, worseAvailability, type Availability } from "../../cluster/chunks/availability.ts";
import { copySetOf, type CopySet, type Membership } from "../../cluster/chunks/copy-set.ts";
import { failuresLeft, failuresWanted, machineFailuresLeft } from "../../cluster/chunks/protection.ts";
import { chunkTable } from "../../cluster/chunks/tables.ts";
import { machinesIn } from "../../cluster/nodes/placement-nodes.ts";
import { replicasCount, standingsIn } from "../../cluster/nodes/standing.ts";
import { nodeIntent, nodeTable, type NodeRow } from "../../cluster/nodes/tables.ts";
import type { Slices } from "../../kernel/feature.ts";
import { clusterClassOf, clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, type EntryRecord } from "../../tree/entries/entry-record.ts";
import { unreadableToWire } from "../../tree/listings/entry-message.ts";
import { readVersion } from "../../tree/versions/versions.ts";

const listedNodesMax = 64;
/** The most chunk ids that are listed for one node. */
const listedChunksMax = 4096;

interface NodeReplicas {
  readonly node: NodeRow;
  chunkCount: number;
  /** The ids of the first `listedChunksMax` chunks. */
  readonly chunkIds: number[];
}

/** How many more nodes and machines can fail before a chunk becomes unreadable, and how many its class promises. */
interface ChunkProtection {
  readonly set: CopySet;
  readonly nodesLeft: number;
  readonly machinesLeft: number;
  readonly wanted: number;
}

/**
 * Describes how well a file's current version is protected. It reads the row of every chunk, but the size of the answer
 * is bounded.
 */
export function* countFileReplicas(tables: TableReader, entry: EntryRecord): Slices<GetFileReplicasResponse> {
  if (entry.kind !== entryKind.file)
    throw new HoldfastError("invalidArgument", "Only files have replicas. Choose a file instead of a folder.");
  const { chunkIds, offsetBytes } = must(readVersion(tables, entry.versionId), "a file has a version");
  if (chunkIds.length === 0) return messageOf(GetFileReplicasResponseSchema, { replicas: {} });
  const { clusterId, replication } = must(tables.get(clusterTable, []), "a cluster with files is initialised");
  const holders = new Map<number, NodeReplicas>();
  const { counts } = standingsIn(tables);
  const machineOf = machinesIn(tables);
  let weakest: ChunkProtection | undefined;
  let weakestStriped: ChunkProtection | undefined;
  const totals = { shortChunkCount: 0, stripedChunkCount: 0 };
  let worst: Availability = "readable";
  for (const chunkId of chunkIds) {
    yield;
    const chunk = must(tables.get(chunkTable, [chunkId]), "a version's chunks are placed");
    for (const nodeId of chunk.confirmedNodeIds) {
      const holder = holders.get(nodeId) ?? emptyReplicasOf(tables, nodeId);
      if (holder === undefined) continue;
      holders.set(nodeId, holder);
      if (++holder.chunkCount <= listedChunksMax) holder.chunkIds.push(chunkId);
    }
    const set = copySetOf(tables, chunkId, chunk);
    const protection = {
      set,
      nodesLeft: failuresLeft(set, counts),
      machinesLeft: machineFailuresLeft(set, counts, machineOf),
      wanted: failuresWanted(set, replication),
    };
    weakest = weakerOf(weakest, protection);
    if (set.stripe !== undefined) {
      weakestStriped = weakerOf(weakestStriped, protection);
      totals.stripedChunkCount++;
    }
    if (protection.nodesLeft < protection.wanted) totals.shortChunkCount++;
    if (protection.nodesLeft < 0) worst = worseAvailability(worst, chunkAvailability(tables, chunkId, chunk));
  }
  const listed = [...holders.values()].sort((one, other) => other.chunkCount - one.chunkCount).slice(0, listedNodesMax);
  return messageOf(GetFileReplicasResponseSchema, {
    replicas: {
      chunkCount: chunkIds.length,
      isPacked: offsetBytes !== undefined,
      ...totals,
      ...describeProtection(tables, must(weakest, "the file has a chunk"), weakestStriped?.set.stripe),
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

/** Returns the chunk that survives fewer failures or, if they survive equally many, the one that should survive more. */
function weakerOf(one: ChunkProtection | undefined, other: ChunkProtection): ChunkProtection {
  if (one === undefined) return other;
  const lead = one.machinesLeft - other.machinesLeft || one.nodesLeft - other.nodesLeft || other.wanted - one.wanted;
  return lead > 0 ? other : one;
}

function describeProtection(tables: TableReader, weakest: ChunkProtection, stripe: Membership | undefined) {
  return {
    replicaCount: weakest.nodesLeft + 1,
    wantedReplicaCount: weakest.wanted + 1,
    storageClass: weakest.set.storageClass ?? clusterClassOf(tables),
    failuresLeft: weakest.machinesLeft,
    failuresWanted: weakest.wanted,
    stripeDataCount: stripe === undefined ? 0 : stripe.others.length + 1 - stripe.parityCount,
    stripeParityCount: stripe?.parityCount ?? 0,
  };
}

/** Returns an empty tally for a node, or undefined if the node was removed. */
function emptyReplicasOf(tables: TableReader, nodeId: number): NodeReplicas | undefined {
  const node = tables.get(nodeTable, [nodeId]);
  return node === undefined || node.intent === nodeIntent.removed ? undefined : { node, chunkCount: 0, chunkIds: [] };
}
