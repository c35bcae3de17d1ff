import { toHex } from "@holdfast/base";
import type { DomainEvent } from "@holdfast/master";
import { machineOfNode } from "../world/process-configs.ts";
import type { ExpectedReplica } from "./chunk-files.ts";

/** State of a chunk according to the committed events. */
export interface ChunkInfo extends ExpectedReplica {
  /** Nodes with a confirmed replica. */
  readonly confirmed: Set<number>;
  /** Nodes that were told to delete their replica, with the term of the command. */
  readonly trims: Map<number, number>;
  /** The file versions and uploads that refer to the chunk, each given as "entry/version" or as an upload id. */
  readonly holders: Set<string>;
}

/** State of a node according to the committed events. */
export interface NodeInfo {
  readonly nodeId: number;
  /** Name of its machine. */
  readonly machine: string;
  isDown: boolean;
}

/**
 * Derives the cluster's state from the committed events without using the product's code, so that the checkers have an
 * independent reference.
 */
export class ClusterInfo {
  readonly chunks = new Map<number, ChunkInfo>();
  readonly nodes = new Map<number, NodeInfo>();
  /** Versions of more than 4 KiB that have no chunk yet, as "entry/version". */
  readonly staged = new Set<string>();
  /** Highest chunk id that was granted. */
  grantedMax = 0;
  /** Terms of all trim commands, by "node/chunk". */
  readonly trimTerms = new Map<string, Set<number>>();
  /** Replicas that repair or balancing has placed and that are not confirmed yet, as "node/chunk". */
  readonly #beingCopied = new Set<string>();
  readonly #versions = new Map<string, readonly number[]>();
  readonly #uploads = new Map<string, number[]>();

  /** All chunks that are in use. */
  *held(): Generator<ChunkInfo> {
    for (const chunk of this.chunks.values()) if (chunk.holders.size > 0) yield chunk;
  }

  /** Whether replicas are being created by repair or balancing. */
  get isRepairing(): boolean {
    return this.#beingCopied.size > 0;
  }

  /** The node that joined last from a machine. */
  nodeOn(machine: string): NodeInfo | undefined {
    return [...this.nodes.values()].findLast((node) => node.machine === machine);
  }

  /** Applies the events of a batch. `before` is called before each event is applied. */
  fold(events: readonly DomainEvent[], before: (event: DomainEvent) => void): void {
    for (const event of events) {
      before(event);
      this.#foldOne(event);
    }
  }

  #foldOne(event: DomainEvent): void {
    switch (event.kind) {
      case "chunksGranted":
        for (const { chunkId } of event.chunks) this.grantedMax = Math.max(this.grantedMax, chunkId);
        return;
      case "chunkPlaced": {
        const { chunkId, generation, lengthBytes } = event;
        const [confirmed, trims] = [new Set(event.confirmedNodeIds), new Map<number, number>()];
        const sha256 = toHex(event.sha256);
        this.chunks.set(chunkId, { chunkId, generation, lengthBytes, sha256, confirmed, trims, holders: new Set() });
        return;
      }
      case "nodeJoined":
        this.nodes.set(event.nodeId, { nodeId: event.nodeId, machine: machineOfNode(event.name), isDown: false });
        return;
      case "nodeDown":
      case "nodeUp": {
        const node = this.nodes.get(event.nodeId);
        if (node !== undefined) node.isDown = event.kind === "nodeDown";
        return;
      }
      default:
        this.#foldReplicas(event);
        this.#foldHolders(event);
    }
  }

  #foldReplicas(event: DomainEvent): void {
    switch (event.kind) {
      case "replicaPlaced":
        for (const chunkId of event.chunkIds) this.#beingCopied.add(trimKey(event.nodeId, chunkId));
        return;
      case "replicaConfirmed":
        for (const chunkId of event.chunkIds) {
          this.#beingCopied.delete(trimKey(event.nodeId, chunkId));
          const chunk = this.chunks.get(chunkId);
          if (chunk?.trims.has(event.nodeId) === false) chunk.confirmed.add(event.nodeId);
        }
        return;
      case "replicaLost":
        for (const chunkId of event.chunkIds) this.chunks.get(chunkId)?.confirmed.delete(event.nodeId);
        return;
      case "trimOrdered": {
        const chunk = this.chunks.get(event.chunkId);
        chunk?.confirmed.delete(event.nodeId);
        chunk?.trims.set(event.nodeId, event.term);
        const key = trimKey(event.nodeId, event.chunkId);
        this.trimTerms.set(key, (this.trimTerms.get(key) ?? new Set()).add(event.term));
        return;
      }
      case "replicaTrimmed":
        this.chunks.get(event.chunkId)?.trims.delete(event.nodeId);
        this.chunks.get(event.chunkId)?.confirmed.delete(event.nodeId);
        return;
      default:
    }
  }

  #foldHolders(event: DomainEvent): void {
    switch (event.kind) {
      case "versionCommitted": {
        const key = `${event.entryId}/${event.versionId}`;
        this.#versions.set(key, event.chunkIds);
        if (event.inlineContent.length > 4096) this.staged.add(key);
        this.#hold(event.chunkIds, key);
        return;
      }
      case "uploadPartStored": {
        this.#uploads.set(event.uploadId, [...(this.#uploads.get(event.uploadId) ?? []), ...event.chunkIds]);
        this.#hold(event.chunkIds, event.uploadId);
        return;
      }
      case "extentsMoved":
        for (const key of [...this.#versions.keys()]) {
          if (!event.extents.some(({ versionId }) => key.endsWith(`/${versionId}`))) continue;
          this.#releaseVersion(key);
          this.#versions.set(key, [event.chunkId]);
          this.#hold([event.chunkId], key);
        }
        return;
      case "uploadEnded":
        this.#release(this.#uploads.get(event.uploadId) ?? [], event.uploadId);
        this.#uploads.delete(event.uploadId);
        return;
      case "versionPurged":
        this.#releaseVersion(`${event.entryId}/${event.versionId}`);
        return;
      case "entryPurged":
        for (const key of [...this.#versions.keys()])
          if (key.startsWith(`${event.entryId}/`)) this.#releaseVersion(key);
        return;
      default:
    }
  }

  #hold(chunkIds: readonly number[], holder: string): void {
    for (const chunkId of chunkIds) {
      const chunk = this.chunks.get(chunkId);
      if (chunk !== undefined) chunk.holders.add(holder);
    }
  }

  #release(chunkIds: readonly number[], holder: string): void {
    for (const chunkId of chunkIds) {
      const chunk = this.chunks.get(chunkId);
      if (chunk?.holders.delete(holder) !== true || chunk.holders.size > 0) continue;
      for (const nodeId of this.nodes.keys()) this.#beingCopied.delete(trimKey(nodeId, chunkId));
    }
  }

  #releaseVersion(key: string): void {
    this.#release(this.#versions.get(key) ?? [], key);
    this.#versions.delete(key);
    this.staged.delete(key);
  }
}

/** Returns the key of a replica in `ClusterInfo.trimTerms`. */
export function trimKey(nodeId: number, chunkId: number): string {
  return `${nodeId}/${chunkId}`;
}
