import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { CopySetSource } from "../../application/copy-set-index.ts";
import type { CountedSet } from "../../domain/cluster/chunks/counted-set.ts";
import { PartnerOrder } from "../../domain/cluster/chunks/placement/partner-order.ts";
import type { ClusterRecord } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import { classifySets, type ClassifiedSets } from "./classify-sets.ts";
import type { CopyNode } from "./copy-node.ts";
import type { CopyMemory } from "./memory.ts";
import { listChunks, readCopyNodes, readMoves, type SeenChunk, type SeenMove } from "./read-copies.ts";

/** Nodes whose partners are worked out ahead in one look: a few milliseconds of a thousand nodes' hundred. */
const warmedPerLook = 64;

/** The state of the cluster that repair, drain, balance and trim share during one step. */
export interface Look {
  readonly nowMs: number;
  readonly cluster: ClusterRecord;
  readonly nodes: readonly CopyNode[];
  /** Of these nodes. */
  readonly order: PartnerOrder;
  readonly sets: readonly CountedSet[];
  readonly classes: ClassifiedSets;
  /** Chunks that are short of copies, then those whose copies leave. */
  readonly wanting: readonly SeenChunk[];
  /** Chunks with more copies than wanted. */
  readonly over: readonly SeenChunk[];
  /** For balance, begun and not over. */
  readonly moves: readonly SeenMove[];
  /** Orders that are out. */
  readonly memory: CopyMemory;
  /** For how long this leader has seen the chunk wanting or over. */
  readonly ageMs: (chunk: SeenChunk) => number;
}

export interface LookSources {
  readonly store: KeyValueStore;
  readonly tables: TableReader;
  readonly copySets: CopySetSource;
  readonly observer: FleetObserver;
  readonly clock: Clock;
}

/** Looks at nodes, copy sets and some chunks of each kind. `order` is that of the last look, kept while it holds. */
export async function takeLook(
  { store, tables, copySets, observer, clock }: LookSources,
  { cluster, memory, order }: Pick<Look, "cluster" | "memory" | "order">,
): Promise<Look> {
  const sets = await copySets.sets();
  const nowMs = clock.monotonicMs();
  const nodes = readCopyNodes(tables, { nodes: observer.observedNodes(), sets });
  const nextOrder = PartnerOrder.among(nodes, order);
  nextOrder.warm(warmedPerLook);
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
