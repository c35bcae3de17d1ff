import { controllerActor, sumOf } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { decideHousekeeping } from "../../domain/cluster/nodes/decide-settings.ts";
import { readHousekeeping } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { ReplicaCounter, type ReplicaNode } from "../replication/replica-node.ts";
import type { ClusterView } from "../replication/cluster-view.ts";
import { openPlaces, type SeenChunk } from "../replication/read-replicas.ts";
import { remainingMsAt, repairPurposes } from "../replication/memory.ts";
import type { ReaderPace } from "../replication/reader-pace.ts";
import type { RepairPace } from "../presets.ts";
import type { RepairLimits } from "./copy-loads.ts";
import { explainLimit } from "./limit.ts";
import { planRepair, type RepairPlan, type ShortChunk } from "./plan.ts";
import type { RepairProgress } from "./progress.ts";

export interface RepairerOptions {
  readonly limits: RepairLimits & RepairPace;
  readonly tables: TableReader;
  readonly submitter: Submitter;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly progress: RepairProgress;
}

/** Plans new replicas for chunks that have too few, or too few on nodes that stay, and reports the progress. */
export class Repairer {
  readonly #options: RepairerOptions;
  #stoppedReason = "";
  /** The longest time for which any chunk has had too few replicas. */
  #shortForMs = 0;

  constructor(options: RepairerOptions) {
    this.#options = options;
  }

  plan({ nodes, order, wanting, memory, nowMs, cluster, ageMs }: ClusterView): RepairPlan {
    const { replication, chunkSizeBytes } = cluster;
    const { isRepairPaused, isMassLossAccepted } = readHousekeeping(this.#options.tables);
    const down = new Map(nodes.filter(({ downAtMs }) => downAtMs !== undefined).map((node) => [node.nodeId, node]));
    const chunks = wanting.map((chunk) => this.#shortChunk(chunk, { down, ageMs: ageMs(chunk) }));
    this.#shortForMs = chunks.reduce((longest, { shortForMs }) => Math.max(longest, shortForMs), 0);
    const plan = planRepair({
      nodes,
      order,
      chunks,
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

  /** Withdraws an administrator's acceptance of a mass loss once no chunk lacks replicas. */
  async endAcceptance({ classes }: ClusterView): Promise<void> {
    const { tables, submitter } = this.#options;
    if (classes.short.length > 0 || !readHousekeeping(tables).isMassLossAccepted) return;
    await submitter.submit({
      actor: controllerActor("repair"),
      decide: (now) => decideHousekeeping(now, { isMassLossAccepted: false }),
    });
  }

  showProgress({ classes, nodes, cluster, memory, nowMs }: ClusterView, pace: ReaderPace): void {
    const { progress, limits } = this.#options;
    const active = memory.active(nowMs).filter(({ purpose }) => repairPurposes.includes(purpose));
    const shortCount = sumOf(classes.short, (set) => set.heldCount);
    // If a dead node comes back, the copies that are in progress continue, but they are no longer reported as repair.
    const activeChunks = Math.min(shortCount, new Set(active.map(({ chunkId }) => chunkId)).size);
    const rate = memory.rate(nowMs, repairPurposes);
    const counter = new ReplicaCounter(nodes, cluster.replication);
    const missingBytes = sumOf(
      classes.short,
      (set) => set.heldBytes * (cluster.replication - counter.count(set.nodeIds).retained),
    );
    const fetchedBytes = sumOf(active, (copy) => copy.fetchedBytes);
    // At least one byte is shown as left until the last replica is confirmed.
    const leftBytes = Math.max(Math.min(1, missingBytes), missingBytes - fetchedBytes);
    const doneBytes = Math.max(0, progress.get().doneBytes + memory.takeRepairedBytes());
    const limitNow = (): string => {
      const names = new Map(nodes.map(({ nodeId, name }) => [nodeId, name]));
      const busyIds = active.flatMap(({ sourceId, targetId }) => [sourceId, targetId]);
      const throttledId = busyIds.find((nodeId) => pace.shareOf([nodeId]) < 1);
      return explainLimit({
        targets: active.map(({ targetId }) => names.get(targetId) ?? ""),
        dueInMs: Math.max(0, limits.delayMs - this.#shortForMs),
        bytesPerSecond: Math.max(rate.bytesPerSecond, rate.expectedBytesPerSecond),
        bytesPerSecondMax: limits.bytesPerSecondMax,
        yielding: throttledId === undefined ? undefined : names.get(throttledId),
      });
    };
    progress.set({
      waitingChunks: shortCount - activeChunks,
      activeChunks,
      bytesPerSecond: rate.bytesPerSecond,
      remainingMs: remainingMsAt(rate, leftBytes),
      leftBytes,
      doneBytes: leftBytes === 0 ? 0 : doneBytes,
      limit: leftBytes === 0 || this.#stoppedReason !== "" ? "" : limitNow(),
      stoppedReason: this.#stoppedReason,
    });
    progress.setCopyRate(memory.rate(nowMs, ["repair", "replication", "drain", "balance"]));
  }

  #shortChunk(
    chunk: SeenChunk,
    { down, ageMs }: { readonly down: ReadonlyMap<number, ReplicaNode>; readonly ageMs: number },
  ): ShortChunk {
    const { placedNodeIds, confirmedNodeIds, lengthBytes } = chunk.row;
    const wallMs = this.#options.clock.wallMs();
    // The repair delay is measured from the NodeDown event, if there is one, so that the delay does not start again
    // under a new leader.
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
