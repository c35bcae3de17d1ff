import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  ChunkRecoveryService,
  ListReplicasRequestSchema,
  ListTrashRequestSchema,
  ReadPackIndexRequestSchema,
  RestoreReplicaRequestSchema,
  type Replica,
} from "@holdfast/proto/chunk/v1/chunk";
import type { Network } from "@holdfast/rpc";
import { untilWoken, type KeyValueStore, type Timers } from "@holdfast/runtime";
import type { CopySetSource } from "../../application/copy-set-index.ts";
import type { Submitter } from "../../application/submission.ts";
import { isAway, isSearchPending, unreadableSets } from "../../domain/cluster/chunks/availability.ts";
import { decideReplicaReport, type HeldReplica } from "../../domain/cluster/chunks/decide-replicas.ts";
import { isOrphan } from "../../domain/cluster/chunks/orphans.ts";
import { inventoryBucketCount } from "../../domain/cluster/chunks/tables.ts";
import { replicasCount } from "../../domain/cluster/nodes/standing.ts";
import { listNodes, type NodeRow } from "../../domain/cluster/nodes/tables.ts";
import { clusterTable, idFloorCounter, readCounter } from "../../domain/kernel/state.ts";
import { readerOf, type TableReader } from "../../domain/store/tables.ts";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import { submitEvents, type Controller } from "../controller.ts";
import { isWantedBack, planAdoptPack } from "./plan.ts";

export interface ReplicaSearchOptions {
  readonly store: KeyValueStore;
  readonly copySets: CopySetSource;
  readonly submitter: Submitter;
  readonly observer: Pick<FleetObserver, "observedNodes">;
  readonly network: Network;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * The state that determines the result of a search. The search is repeated when more chunks are missing or another node
 * is available.
 */
interface Situation {
  /** The nodes whose replicas currently count as available. */
  readonly nodes: readonly NodeRow[];
  /**
   * The nodes whose inventories this leader has not compared with the log yet. The comparison may reveal more missing
   * chunks.
   */
  readonly uncheckedNodes: readonly NodeRow[];
  /** The number of unreadable chunks in each copy set, keyed by the set's key. */
  readonly unreadableCounts: ReadonlyMap<string, number>;
}

const callTimeoutMs = 30_000;
const trashTimeoutMs = 600_000;
/** The search yields to the leader's other work after this many replicas. */
const sliceReplicasMax = 500;

/**
 * Searches the nodes for missing chunks, which are chunks that files need but that have no known replica (ADR 34). The
 * search covers the nodes' trash. After a recovery, it also covers any packs that the lost masters created by
 * compaction. The search is repeated when more chunks go missing or another node becomes available.
 */
export class ReplicaSearch implements Controller {
  readonly name = "replica-search";
  readonly intervalMs = 1000;
  readonly usesObservations = true;
  readonly #options: ReplicaSearchOptions;
  readonly #tables: TableReader;
  /** The situation in which the last complete search began. */
  #searched: Situation | undefined;

  constructor(options: ReplicaSearchOptions) {
    this.#options = options;
    this.#tables = readerOf(options.store);
  }

  async step(isLeading: () => boolean): Promise<number> {
    const tables = this.#tables;
    const situation = await this.#observe();
    if (situation.unreadableCounts.size === 0) this.#searched = undefined;
    else if (!this.#covers(situation)) {
      if (!(await this.#search(situation, isLeading))) return 0;
      this.#searched = situation;
    }
    if (!isSearchPending(tables)) return untilWoken;
    // After a restore, the masters cannot know which chunks are missing until the nodes have joined and their
    // inventories have been compared with the log.
    if (situation.nodes.length === 0 || situation.uncheckedNodes.length > 0 || listNodes(tables).some(isAway))
      return untilWoken;
    await this.#submit((now) => [{ kind: "replicaSearchEnded", idFloor: readCounter(now, idFloorCounter) }]);
    return untilWoken;
  }

  /**
   * Returns the names of the running nodes that have not been searched yet, or whose inventories have not been compared
   * with the log.
   */
  async pendingNodeNames(): Promise<readonly string[]> {
    const situation = await this.#observe();
    const isSearched = situation.unreadableCounts.size === 0 || this.#covers(situation);
    return (isSearched ? situation.uncheckedNodes : situation.nodes).map(({ name }) => name);
  }

  /**
   * Lists the replicas in one inventory bucket of a node, and yields to other work from time to time. Errors from the
   * call to the node are passed on.
   */
  async *listReplicas(node: NodeRow, bucket: number): AsyncGenerator<HeldReplica> {
    const request = create(ListReplicasRequestSchema, { clusterId: this.#clusterId(), bucket });
    const { replicas } = await this.#client(node).listReplicas(request, { timeoutMs: callTimeoutMs });
    for (const [position, replica] of replicas.entries()) {
      if (position > 0 && position % sliceReplicasMax === 0) await this.#options.timers.sleep(0);
      yield heldReplicaOf(replica);
    }
  }

  async #observe(): Promise<Situation> {
    const sets = unreadableSets(this.#tables, await this.#options.copySets.sets());
    const observed = this.#options.observer.observedNodes();
    const nodes = listNodes(this.#tables).filter(replicasCount);
    return {
      nodes,
      uncheckedNodes: nodes.filter(({ nodeId }) => observed.get(nodeId)?.isCompared !== true),
      unreadableCounts: new Map(sets.map(({ key, heldCount }) => [key, heldCount])),
    };
  }

  /** Whether the last complete search already covers this situation, so that searching again would find nothing new. */
  #covers({ nodes, uncheckedNodes, unreadableCounts }: Situation): boolean {
    const searched = this.#searched;
    if (searched === undefined || (searched.uncheckedNodes.length > 0 && uncheckedNodes.length === 0)) return false;
    const searchedIds = new Set(searched.nodes.map(({ nodeId }) => nodeId));
    if (!nodes.every(({ nodeId }) => searchedIds.has(nodeId))) return false;
    return [...unreadableCounts].every(([key, count]) => count <= (searched.unreadableCounts.get(key) ?? 0));
  }

  /**
   * Searches the live nodes, and returns whether every node was searched. If one node fails, the search continues with
   * the others.
   */
  async #search({ nodes, uncheckedNodes }: Situation, isLeading: () => boolean): Promise<boolean> {
    const observed = this.#options.observer.observedNodes();
    const liveNodes = nodes.filter(({ nodeId }) => observed.get(nodeId)?.liveness === "live");
    // All the files in a pack must be adopted at the same time, because compaction would drop any files that were left
    // out. Packs are therefore searched only after every missing chunk has been identified.
    const searchesPacks = readCounter(this.#tables, idFloorCounter) > 0 && uncheckedNodes.length === 0;
    const adoptedIds = new Set<number>();
    let isComplete = liveNodes.length === nodes.length;
    for (const node of liveNodes) {
      try {
        await this.#searchTrash(node, isLeading);
        if (searchesPacks) await this.#searchPacks(node, adoptedIds, isLeading);
      } catch (error) {
        if (!isHoldfastError(error)) throw error;
        this.#options.logger.info("replica_search.postponed", { nodeId: node.nodeId, reason: error.message });
        isComplete = false;
      }
      if (!isLeading()) return false;
    }
    return isComplete;
  }

  async #searchTrash(node: NodeRow, isLeading: () => boolean): Promise<void> {
    const client = this.#client(node);
    const clusterId = this.#clusterId();
    const listing = client.listTrash(create(ListTrashRequestSchema, { clusterId }), { timeoutMs: trashTimeoutMs });
    for await (const { replicas } of listing) {
      const restored: HeldReplica[] = [];
      for (const replica of replicas) {
        if (!isLeading()) return;
        if (!isWantedBack(this.#tables, node.nodeId, heldReplicaOf(replica))) continue;
        const { chunkId, generation } = replica;
        const request = create(RestoreReplicaRequestSchema, { clusterId, chunkId, generation });
        const { isPresent } = await client.restoreReplica(request, { timeoutMs: callTimeoutMs });
        if (isPresent) restored.push(heldReplicaOf(replica));
      }
      if (restored.length === 0) await this.#options.timers.sleep(0);
      else {
        const { nodeId } = node;
        this.#options.logger.info("replica_search.restored_from_trash", { nodeId, count: restored.length });
        await this.#confirm(node, restored);
      }
    }
  }

  async #searchPacks(node: NodeRow, adoptedIds: Set<number>, isLeading: () => boolean): Promise<void> {
    const { nodeId } = node;
    for (let bucket = 0; bucket < inventoryBucketCount; bucket++)
      for await (const replica of this.listReplicas(node, bucket)) {
        const { chunkId, generation } = replica;
        if (!isLeading()) return;
        // The pack has just been adopted from another node. Confirm this node's replica as well, because its inventory
        // has already been compared with the log and will not be compared again.
        if (adoptedIds.has(chunkId)) await this.#confirm(node, [replica]);
        if (!isOrphan(this.#tables, nodeId, chunkId)) continue;
        const key = { clusterId: this.#clusterId(), chunkId: BigInt(chunkId), generation };
        const request = create(ReadPackIndexRequestSchema, key);
        const index = await this.#client(node).readPackIndex(request, { timeoutMs: callTimeoutMs });
        const extents = index.extents
          .map((extent) => ({ ...extent, versionId: Number(extent.versionId) }))
          .filter(({ versionId }) => Number.isSafeInteger(versionId));
        const pack = { ...replica, nodeId, sha256: index.sha256, extents };
        if (planAdoptPack(this.#tables, pack).length === 0) continue;
        await this.#submit((tables) => planAdoptPack(tables, pack));
        this.#options.logger.info("replica_search.pack_adopted", { nodeId, chunkId });
        adoptedIds.add(chunkId);
      }
  }

  #confirm({ nodeId }: NodeRow, added: readonly HeldReplica[]): Promise<void> {
    const report = { nodeId, added, corrupt: [], trimmed: [], listed: [], missingChunkIds: [] };
    return this.#submit((tables, context) => decideReplicaReport(tables, report, context));
  }

  async #submit(decide: Parameters<typeof submitEvents>[2]): Promise<void> {
    await submitEvents(this.#options.submitter, this.name, decide);
  }

  #client({ address }: NodeRow) {
    return this.#options.network.client(ChunkRecoveryService, address);
  }

  #clusterId(): string {
    return this.#tables.get(clusterTable, [])?.clusterId ?? "";
  }
}

function heldReplicaOf({ chunkId, generation, lengthBytes }: Replica): HeldReplica {
  return { chunkId: Number(chunkId), generation, lengthBytes };
}
