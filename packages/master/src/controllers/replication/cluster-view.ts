import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { CopySetSource } from "../../application/copy-set-index.ts";
import type { CountedSet } from "../../domain/cluster/chunks/counted-set.ts";
import { PartnerOrder } from "../../domain/cluster/chunks/placement/partner-order.ts";
import type { ClusterRecord } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import { classifySets, type ClassifiedSets } from "./classify-sets.ts";
import type { ReplicaNode } from "./replica-node.ts";
import type { CopyMemory } from "./memory.ts";
import { listChunks, readReplicaNodes, readMoves, type SeenChunk, type SeenMove } from "./read-replicas.ts";

/** Nodes whose partners are worked out ahead per view: a few milliseconds of a thousand nodes' hundred. */
const warmedPerView = 64;

/** The state of the cluster that repair, drain, balance and trim share during one step. */
export interface ClusterView {
  readonly nowMs: number;
  readonly cluster: ClusterRecord;
  readonly nodes: readonly ReplicaNode[];
  /** Of these nodes. */
  readonly order: PartnerOrder;
  readonly sets: readonly CountedSet[];
  readonly classes: ClassifiedSets;
  /** Chunks that are short of replicas, then those whose replicas leave. */
  readonly wanting: readonly SeenChunk[];
  /** Chunks with more replicas than wanted. */
  readonly over: readonly SeenChunk[];
  /** For balance, begun and not over. */
  readonly moves: readonly SeenMove[];
  /** Commands that are out. */
  readonly memory: CopyMemory;
  /** For how long this leader has seen the chunk wanting or over. */
  readonly ageMs: (chunk: SeenChunk) => number;
}

export interface ClusterViewSources {
  readonly store: KeyValueStore;
  readonly tables: TableReader;
  readonly copySets: CopySetSource;
  readonly observer: FleetObserver;
  readonly clock: Clock;
}

/** Looks at nodes, copy sets and some chunks of each kind. `order` is that of the last view, kept while it holds. */
export async function readClusterView(
  { store, tables, copySets, observer, clock }: ClusterViewSources,
  { cluster, memory, order }: Pick<ClusterView, "cluster" | "memory" | "order">,
): Promise<ClusterView> {
  const sets = await copySets.sets();
  const nowMs = clock.monotonicMs();
  const nodes = readReplicaNodes(tables, { nodes: observer.observedNodes(), sets });
  const nextOrder = PartnerOrder.among(nodes, order);
  nextOrder.warm(warmedPerView);
  const classes = classifySets(sets, { nodes, replication: cluster.replication });
  const short = await listChunks(store, tables, classes.short);
  const departing = await listChunks(store, tables, classes.departing);
  const moves = await readMoves(store, tables);
  const over = [...moves, ...(await listChunks(store, tables, classes.over))];
  const wanting = [...short, ...departing];
  const sinceMs = memory.sinceMs(
    [...wanting, ...over].map(({ chunkId }) => chunkId),
    nowMs,
  );
  const ageMs = ({ chunkId }: SeenChunk): number => nowMs - (sinceMs.get(chunkId) ?? nowMs);
  return { nowMs, cluster, nodes, order: nextOrder, sets, classes, wanting, over, moves, memory, ageMs };
}
