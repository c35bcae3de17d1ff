import { parityCountOf, stripeShapeOf } from "@holdfast/base";
import {
  candidateGroup,
  canJoinStripe,
  chunkTable,
  countMachines,
  readConversion,
  stripeCandidateTable,
  type ChunkRow,
} from "@holdfast/domain/cluster";
import { clusterClassOf, clusterTable } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { readVersion } from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../../indexes/table-range.ts";
import type { ReplicaNode } from "../replication/replica-node.ts";
import { planNarrowStripes, planStripes, type Candidate, type PlannedStripe } from "./plan.ts";

/** The number of chunk rows that are read at a time. */
const scanRowsMax = 1024;
/**
 * Stripes are planned among this many candidates, or this many for each node if that is more. With fewer, the members of
 * a stripe would differ more in length, and their parity would take more space.
 */
const poolSizeMin = 1000;
const poolSizePerNode = 8;

/** One pass over the candidates with a parity class. It finds the chunks that should join a stripe, and plans stripes. */
export class StripingPass {
  /** The size of the chunks so far that have a parity class but keep their replicas, such as packs and small files. */
  keptBytes = 0;
  /** The part of `keptBytes` that can never join a stripe. It is known only when the pass is over. */
  smallBytes = 0;
  /** The size of the chunks so far that are too new to join a stripe. */
  youngBytes = 0;
  readonly #store: KeyValueStore;
  readonly #tables: TableReader;
  /** The candidates that are not in a plan yet, for the classes parity-1 and parity-2. */
  readonly #pools = new Map<"parity-1" | "parity-2", Candidate[]>([
    ["parity-1", []],
    ["parity-2", []],
  ]);
  #from: readonly [group: number, chunkId: number];
  /** The unstriped bytes that have not turned up among the candidates. */
  #unseenBytes: number;
  #isOver = false;

  /** `unstripedBytes` is the size of all chunks that have a parity class and are not in a stripe. */
  constructor(store: KeyValueStore, unstripedBytes: number) {
    this.#store = store;
    this.#tables = readerOf(store);
    this.#unseenBytes = unstripedBytes;
    const hasClusterParity = parityCountOf(clusterClassOf(this.#tables)) > 0;
    this.#from = [hasClusterParity ? candidateGroup.clusterClass : candidateGroup.ownParity, 0];
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Reads the next chunks, and returns the stripes that can be planned now. Chunks stored after `untilMs` must wait. */
  async advance(nodes: readonly ReplicaNode[], untilMs: number): Promise<readonly PlannedStripe[]> {
    const range = { prefix: this.#from, through: [candidateGroup.ownParity], limit: scanRowsMax } as const;
    let rowCount = 0;
    for await (const [[group, chunkId], { lengthBytes }] of tableRange(this.#store, stripeCandidateTable, range)) {
      const row = this.#tables.get(chunkTable, [chunkId]);
      if (row !== undefined) this.#examine(chunkId, row, untilMs);
      this.#from = [group, chunkId + 1];
      this.#unseenBytes -= lengthBytes;
      rowCount += 1;
    }
    this.#isOver = rowCount < scanRowsMax;
    if (this.#isOver) {
      this.smallBytes = Math.max(0, this.#unseenBytes);
      this.keptBytes += this.smallBytes;
    }
    return [...this.#pools.keys()].flatMap((storageClass) => this.#plan(storageClass, nodes));
  }

  #examine(chunkId: number, row: ChunkRow, untilMs: number): void {
    if (!canJoinStripe(this.#tables, row)) return;
    const tables = this.#tables;
    const storageClass = row.storageClass ?? clusterClassOf(tables);
    if (storageClass !== "parity-1" && storageClass !== "parity-2") return;
    const { lengthBytes, confirmedNodeIds: nodeIds, holderVersionId } = row;
    const isYoung = (): boolean =>
      chunkId > readConversion(tables).immediateThroughChunkId &&
      (readVersion(tables, holderVersionId)?.createdAtMs ?? 0) > untilMs;
    // The chunks of an unfinished upload become candidates later, without any change in the copy sets.
    if (row.holderUploadId !== "" || isYoung()) this.youngBytes += lengthBytes;
    else this.#pools.get(storageClass)?.push({ chunkId, lengthBytes, nodeIds });
  }

  #plan(storageClass: "parity-1" | "parity-2", nodes: readonly ReplicaNode[]): readonly PlannedStripe[] {
    const candidates = this.#pools.get(storageClass) ?? [];
    const poolSize = Math.max(poolSizeMin, poolSizePerNode * nodes.length);
    if (candidates.length < (this.#isOver ? 1 : poolSize)) return [];
    const shape = stripeShapeOf(storageClass, countMachines(nodes.filter((node) => node.isActive)));
    const chunkSizeBytes = this.#tables.get(clusterTable, [])?.chunkSizeBytes ?? 0;
    const stripes = shape === undefined ? [] : planStripes({ candidates, nodes, shape, chunkSizeBytes });
    const left = unplanned(candidates, stripes);
    // Candidates without a stripe get another chance among the next ones, as long as they leave room for those.
    const dropped = left.splice(0, this.#isOver ? left.length : Math.max(0, left.length - poolSize / 2));
    const narrow = planNarrowStripes({ candidates: dropped, nodes, storageClass, chunkSizeBytes });
    for (const { lengthBytes } of unplanned(dropped, narrow)) this.keptBytes += lengthBytes;
    this.#pools.set(storageClass, left);
    return [...stripes, ...narrow];
  }
}

function unplanned(candidates: readonly Candidate[], stripes: readonly PlannedStripe[]): Candidate[] {
  const plannedIds = new Set(stripes.flatMap(({ data }) => data.map(({ chunkId }) => chunkId)));
  return candidates.filter(({ chunkId }) => !plannedIds.has(chunkId));
}
