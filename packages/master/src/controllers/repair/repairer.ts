import { controllerActor } from "@holdfast/base";
import { decideHousekeeping, parityWantedFor } from "@holdfast/domain/cluster";
import { isFromEarlierEpoch, readHousekeeping } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import type { RepairPace } from "../presets.ts";
import type { ClusterView } from "../replication/cluster-view.ts";
import { openPlaces, openPlacesOfOthers, type SeenChunk } from "../replication/read-replicas.ts";
import type { ReaderPace } from "../replication/reader-pace.ts";
import type { ReplicaNode } from "../replication/replica-node.ts";
import type { RepairLimits } from "./copy-loads.ts";
import { measureRepair, timeRepair } from "./measure.ts";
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

interface TimedRepairPlan extends RepairPlan {
  /** The time until the first chunk is due for repair, or 0 if a chunk is already due. */
  readonly dueInMs: number;
}

/**
 * Plans new replicas for chunks that have too few or that are on draining nodes, and reports the progress of repair.
 */
export class Repairer {
  readonly #options: RepairerOptions;
  #wasStopped = false;

  constructor(options: RepairerOptions) {
    this.#options = options;
  }

  plan({ nodes, order, wanting, memory, nowMs, cluster, ageMs }: ClusterView): TimedRepairPlan {
    const { replication, chunkSizeBytes } = cluster;
    const { isRepairPaused, isMassLossAccepted } = readHousekeeping(this.#options.tables);
    const down = new Map(nodes.filter(({ downAtMs }) => downAtMs !== undefined).map((node) => [node.nodeId, node]));
    const chunks = wanting.map((chunk) => this.#shortChunk(chunk, { down, ageMs: ageMs(chunk) }));
    const longestShortMs = chunks.reduce((longest, { shortForMs }) => Math.max(longest, shortForMs), 0);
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
    return { ...plan, dueInMs: Math.max(0, this.#options.limits.delayMs - longestShortMs) };
  }

  /** Withdraws an administrator's acceptance of a mass loss once no chunk lacks replicas or a machine of its own. */
  async endAcceptance({ classes }: ClusterView): Promise<void> {
    const { tables, submitter } = this.#options;
    const hasWork = classes.short.length > 0 || classes.departing.some(({ stripe }) => stripe !== undefined);
    if (hasWork || !readHousekeeping(tables).isMassLossAccepted) return;
    await submitter.submit({
      actor: controllerActor("repair"),
      decide: (now) => decideHousekeeping(now, { isMassLossAccepted: false }),
    });
  }

  showProgress(view: ClusterView, { stoppedReason, dueInMs }: TimedRepairPlan, pace: ReaderPace): void {
    const { progress, limits, clock } = this.#options;
    const doneBytes = Math.max(0, progress.get().doneBytes + view.memory.takeRepairedBytes());
    const { bytesPerSecondMax } = limits;
    const measured = measureRepair(view, { stoppedReason, dueInMs, doneBytes, bytesPerSecondMax, pace });
    progress.set(timeRepair(progress.get(), measured, { doneBytes, atMs: Math.floor(clock.wallMs()) }));
  }

  #shortChunk(
    chunk: SeenChunk,
    { down, ageMs }: { readonly down: ReadonlyMap<number, ReplicaNode>; readonly ageMs: number },
  ): ShortChunk {
    const { placedNodeIds, confirmedNodeIds, lengthBytes, stripeId } = chunk.row;
    const wallMs = this.#options.clock.wallMs();
    // The repair delay is measured from the NodeDown event, if there is one, so that the delay does not start again
    // under a new leader.
    const downForMs = confirmedNodeIds.map((nodeId) => wallMs - (down.get(nodeId)?.downAtMs ?? wallMs));
    const { tables } = this.#options;
    const openNodeIds = openPlaces(tables, chunk);
    const shortForMs = Math.max(ageMs, ...downForMs);
    const isRestored = isFromEarlierEpoch(tables, chunk.chunkId);
    const mayHaveLostStripe = isRestored && parityWantedFor(tables, chunk.row) > 0;
    const inStripe = { stripeId, mayHaveLostStripe, reservedNodeIds: openPlacesOfOthers(tables, chunk) };
    return { ...chunk.set, ...inStripe, chunkId: chunk.chunkId, lengthBytes, placedNodeIds, openNodeIds, shortForMs };
  }

  /** Logs when repair stops and when it resumes. */
  #noteStop(reason: string | undefined): void {
    const { logger } = this.#options;
    const isStopped = reason !== undefined;
    if (isStopped && !this.#wasStopped) logger.warn("repair.stopped", { reason });
    if (!isStopped && this.#wasStopped) logger.info("repair.goes_on", {});
    this.#wasStopped = isStopped;
  }
}
