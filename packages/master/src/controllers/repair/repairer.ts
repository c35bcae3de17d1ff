import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { decideHousekeeping } from "../../domain/cluster/nodes/decide-settings.ts";
import { readHousekeeping } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { countHeld } from "../replication/classify-sets.ts";
import type { ReplicaNode } from "../replication/replica-node.ts";
import type { ClusterView } from "../replication/cluster-view.ts";
import { openPlaces, type SeenChunk } from "../replication/read-replicas.ts";
import type { RepairLimits } from "./copy-loads.ts";
import { planRepair, type RepairPlan, type ShortChunk } from "./plan.ts";
import type { RepairProgress } from "./progress.ts";

export interface RepairerOptions {
  readonly limits: RepairLimits;
  readonly tables: TableReader;
  readonly submitter: Submitter;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly progress: RepairProgress;
}

/** Replicas for chunks that have too few, or too few on nodes that stay. */
export class Repairer {
  readonly #options: RepairerOptions;
  #stoppedReason = "";

  constructor(options: RepairerOptions) {
    this.#options = options;
  }

  plan({ nodes, order, wanting, memory, nowMs, cluster, ageMs }: ClusterView): RepairPlan {
    const { replication, chunkSizeBytes } = cluster;
    const { isRepairPaused, isMassLossAccepted } = readHousekeeping(this.#options.tables);
    const down = new Map(nodes.filter(({ downAtMs }) => downAtMs !== undefined).map((node) => [node.nodeId, node]));
    const plan = planRepair({
      nodes,
      order,
      chunks: wanting.map((chunk) => this.#shortChunk(chunk, { down, ageMs: ageMs(chunk) })),
      active: memory.active(nowMs),
      isAvoided: (chunkId, nodeId) => memory.isAvoided(chunkId, nodeId),
      replication,
      chunkSizeBytes,
      limits: this.#options.limits,
      isPaused: isRepairPaused,
      isMassLossAccepted,
    });
    this.#noteStop(plan.stoppedReason);
    return plan;
  }

  /** An administrator's acceptance of a mass loss ends when nothing is short any more. */
  async endAcceptance({ classes }: ClusterView): Promise<void> {
    const { tables, submitter } = this.#options;
    if (classes.short.length > 0 || !readHousekeeping(tables).isMassLossAccepted) return;
    await submitter.submit({
      actor: "controller:repair",
      decide: (now) => decideHousekeeping(now, { isMassLossAccepted: false }),
    });
  }

  showProgress({ classes, memory, nowMs }: ClusterView): void {
    const { progress } = this.#options;
    const active = memory.active(nowMs).filter(({ purpose }) => purpose !== "balance" && purpose !== "drain");
    const activeChunks = new Set(active.map(({ chunkId }) => chunkId)).size;
    const bytesPerSecond = memory.bytesPerSecond(nowMs, ["repair", "replication"]);
    const shortCount = countHeld(classes.short);
    const shortBytes = classes.short.reduce((sum, set) => sum + set.heldBytes, 0);
    const remainingMs = bytesPerSecond === 0 ? 0 : Math.round((shortBytes * 1000) / bytesPerSecond);
    const waitingChunks = Math.max(0, shortCount - activeChunks);
    progress.set({ waitingChunks, activeChunks, bytesPerSecond, remainingMs, stoppedReason: this.#stoppedReason });
    progress.setCopyBytesPerSecond(memory.bytesPerSecond(nowMs, ["repair", "replication", "drain", "balance"]));
  }

  #shortChunk(
    chunk: SeenChunk,
    { down, ageMs }: { readonly down: ReadonlyMap<number, ReplicaNode>; readonly ageMs: number },
  ): ShortChunk {
    const { placedNodeIds, confirmedNodeIds, lengthBytes } = chunk.row;
    const wallMs = this.#options.clock.wallMs();
    // The delay runs from NodeDown, so that a new leader does not restart it; without one, from when the lack was seen.
    const downForMs = confirmedNodeIds.map((nodeId) => wallMs - (down.get(nodeId)?.downAtMs ?? wallMs));
    const openNodeIds = openPlaces(this.#options.tables, chunk);
    const shortForMs = Math.max(ageMs, ...downForMs);
    return { chunkId: chunk.chunkId, lengthBytes, placedNodeIds, confirmedNodeIds, openNodeIds, shortForMs };
  }

  #noteStop(stoppedReason: string): void {
    const { logger } = this.#options;
    if (stoppedReason !== "" && this.#stoppedReason === "") logger.warn("repair.stopped", { reason: stoppedReason });
    if (stoppedReason === "" && this.#stoppedReason !== "") logger.info("repair.goes_on", {});
    this.#stoppedReason = stoppedReason;
  }
}
