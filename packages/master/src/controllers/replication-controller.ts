import { chunkTable, isHeld, PartnerOrder, type CountedSet } from "@holdfast/domain/cluster";
import { clusterTable } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import type { Logger } from "@holdfast/observability";
import { untilWoken } from "@holdfast/runtime";
import { countChunks } from "../observed/count-chunks.ts";
import type { Leadership } from "../observed/leadership.ts";
import { Balancer } from "./balance/balancer.ts";
import type { Controller } from "./controller.ts";
import { Drainer } from "./drain/drainer.ts";
import type { FleetProgress } from "./fleet-progress.ts";
import type { PresetInForce } from "./preset-in-force.ts";
import type { Preset } from "./presets.ts";
import type { RepairProgress } from "./repair/progress.ts";
import { Repairer } from "./repair/repairer.ts";
import { classifySets } from "./replication/classify-sets.ts";
import { readClusterView, type ClusterView, type ClusterViewSources } from "./replication/cluster-view.ts";
import { CommandSender, type CommandRound, type CommandSenderOptions } from "./replication/command-sender.ts";
import { CopyMemory, type CopyEnd, type SentCopy } from "./replication/memory.ts";
import { ReaderPace } from "./replication/reader-pace.ts";
import { liveNodeIds } from "./replication/replica-node.ts";
import { Trimmer } from "./trim/trimmer.ts";

/** The minimum time between two steps after a step that found nothing to do. */
const idleCheckMs = 1000;

export interface ReplicationControllerOptions
  extends Omit<ClusterViewSources, "tables">, Pick<CommandSenderOptions, "sendCommand" | "submitter"> {
  readonly preset: () => PresetInForce;
  readonly leadership: Leadership;
  readonly logger: Logger;
  readonly progress: RepairProgress;
  readonly fleetProgress: FleetProgress;
}

/** Maintains the configured number of replicas of every chunk, and spreads them evenly over the active nodes. */
export function createReplicationController(options: ReplicationControllerOptions): Controller {
  let preset = options.preset();
  let replication = new Replication({ ...options, preset });
  return {
    name: "copies",
    usesObservations: true,
    get intervalMs() {
      return preset.repair.intervalMs;
    },
    step: (isLeading) => {
      // When the preset changes, the controller starts again from the tables, as a new leader does.
      const now = options.preset();
      if (presetKey(now) !== presetKey(preset)) {
        preset = now;
        replication = new Replication({ ...options, preset });
      }
      return replication.step(isLeading);
    },
  };
}

/** Returns a string that changes whenever one of the preset's values changes while the master is running. */
function presetKey({ name, repair, balance }: PresetInForce): string {
  return [name, repair.delayMs, repair.bytesPerSecondMax, balance.bytesPerSecondMax].join();
}

type ReplicationOptions = Omit<ReplicationControllerOptions, "preset"> & { readonly preset: Preset };

/**
 * Runs repair, balancing, draining and trimming in turn on one view of the cluster. They form one controller because
 * their copies compete for the same disks and network links.
 */
class Replication {
  readonly #options: ReplicationOptions;
  readonly #tables: TableReader;
  readonly #sender: CommandSender;
  readonly #repairer: Repairer;
  readonly #balancer: Balancer;
  readonly #drainer: Drainer;
  readonly #trimmer: Trimmer;
  #memory = this.#newMemory();
  /** The partner order of the nodes. It is cached until a node joins, leaves or moves to another zone. */
  #order = PartnerOrder.among([]);
  #pace: ReaderPace;
  #term = 0;
  #idleUntilMs = 0;

  constructor(options: ReplicationOptions) {
    this.#options = options;
    this.#tables = readerOf(options.store);
    this.#pace = new ReaderPace(options.preset.yield);
    const shared = { ...options, tables: this.#tables };
    const { resendAfterMs, extraGraceMs } = options.preset.repair;
    this.#sender = new CommandSender(shared);
    this.#repairer = new Repairer({ ...shared, limits: options.preset.repair });
    this.#balancer = new Balancer({ ...shared, resendAfterMs, limits: options.preset.balance });
    this.#drainer = new Drainer(shared);
    this.#trimmer = new Trimmer({ ...shared, extraGraceMs });
  }

  async step(isLeading: () => boolean): Promise<number> {
    const { clock, preset, progress } = this.#options;
    this.#resetOnNewTerm();
    const cluster = this.#tables.get(clusterTable, []);
    if (cluster === undefined) return untilWoken;
    if (clock.monotonicMs() < this.#idleUntilMs) return this.#idleUntilMs - clock.monotonicMs();
    const sources = { ...this.#options, tables: this.#tables };
    const clusterView = await readClusterView(sources, { cluster, memory: this.#memory, order: this.#order });
    this.#order = clusterView.order;
    // Copies are confirmed while the view is being read. The progress must see the same moment as their review.
    const sets = await this.#options.copySets.sets();
    const givenUp = this.#reviewCopies(clusterView);
    const classes = this.#recount(clusterView, sets);
    const repairs = this.#repairer.plan(clusterView);
    const moves = await this.#balancer.plan(clusterView, repairs);
    if (!isLeading()) return 0;
    const copies = [...repairs.copies, ...moves];
    const sentCount = await this.#send(clusterView, { copies, isLeading });
    this.#repairer.showProgress({ ...clusterView, classes }, repairs, this.#pace);
    progress.setCopyRate(clusterView.memory.rate(clusterView.nowMs, ["repair", "replication", "drain", "balance"]));
    this.#balancer.showProgress(clusterView);
    this.#drainer.showProgress(clusterView, repairs);
    const trimCount = isLeading() ? await this.#trimmer.trim(clusterView, repairs) : 0;
    if (isLeading()) {
      await this.#balancer.cancelLost(clusterView, givenUp);
      await this.#drainer.finish(clusterView.nodes);
      await this.#repairer.endAcceptance(clusterView);
    }
    const isBusy = sentCount > 0 || trimCount > 0 || this.#memory.active(clusterView.nowMs).length > 0;
    const { intervalMs } = preset.repair;
    if (!isBusy) this.#idleUntilMs = clock.monotonicMs() + Math.max(idleCheckMs, intervalMs) - intervalMs;
    return isBusy || copies.length > 0 || this.#balancer.hasWork ? 0 : this.#dueInMs(clusterView);
  }

  /** Classifies the newest copy sets and reports their counts, unless no chunk was at risk. */
  #recount({ classes, nodes, cluster }: ClusterView, sets: readonly CountedSet[]): ClusterView["classes"] {
    if (classes.short.length + classes.missing.length === 0) return classes;
    this.#options.progress.noteShortage(countChunks(sets, this.#tables));
    return classifySets(sets, { nodes, replication: cluster.replication });
  }

  /** Returns the time until the plans or the status will change even if nothing happens in the cluster. */
  #dueInMs({ wanting, over, memory, ageMs, overForMs }: ClusterView): number {
    const { delayMs, extraGraceMs } = this.#options.preset.repair;
    // Keep stepping while the status shows a countdown to the start of repair, or rates that decay over time.
    if (!memory.isEmpty || wanting.some((chunk) => ageMs(chunk) < delayMs)) return 0;
    return Math.min(untilWoken, ...over.map((chunk) => extraGraceMs - overForMs(chunk)).filter((leftMs) => leftMs > 0));
  }

  /** Resets all state when a new term begins, because streams, commands and observations belong to one term. */
  #resetOnNewTerm(): void {
    const term = this.#options.leadership.term();
    if (term === this.#term) return;
    this.#term = term;
    this.#memory = this.#newMemory();
    this.#pace = new ReaderPace(this.#options.preset.yield);
    this.#idleUntilMs = 0;
    this.#options.progress.reset();
    this.#options.fleetProgress.reset();
  }

  #newMemory(): CopyMemory {
    return new CopyMemory(
      ({ chunkId, targetId }) =>
        this.#options.observer.lastReport(targetId)?.details?.fetches.find((fetch) => fetch.chunkId === chunkId)
          ?.fetchedBytes ?? 0,
    );
  }

  /**
   * Forgets the copy commands that have ended, and returns the commands that were abandoned because they took too long.
   */
  #reviewCopies({ nodes, nowMs }: ClusterView): readonly SentCopy[] {
    const live = liveNodeIds(nodes);
    const judge = ({ chunkId, targetId }: SentCopy): CopyEnd | undefined => {
      const row = this.#tables.get(chunkTable, [chunkId]);
      if (row?.confirmedNodeIds.includes(targetId) === true) return "confirmed";
      if (row === undefined || !isHeld(row)) return "obsolete";
      return live.has(targetId) ? undefined : "obsolete";
    };
    const { logger, preset } = this.#options;
    const givenUp = this.#memory.review(judge, { nowMs, giveUpAfterMs: preset.repair.giveUpAfterMs });
    for (const { chunkId, targetId, purpose } of givenUp)
      logger.warn("repair.given_up", { chunkId, targetId, purpose });
    this.#options.fleetProgress.failingCopies = this.#memory.failing();
    return givenUp;
  }

  /**
   * Sends the copy commands, and returns how many were sent. Each copy is throttled so that reads on its source and
   * target nodes stay fast.
   */
  #send({ nodes, nowMs }: ClusterView, commands: Pick<CommandRound, "copies" | "isLeading">): Promise<number> {
    const { preset, observer } = this.#options;
    const busy = new Set(this.#memory.active(nowMs).flatMap(({ sourceId, targetId }) => [sourceId, targetId]));
    const samples = nodes.map(({ nodeId }) => ({
      nodeId,
      readP95TenthMs: observer.lastReport(nodeId)?.details?.latency.readP95TenthMs ?? 0,
      isCopying: busy.has(nodeId),
    }));
    this.#pace.update(samples, nowMs);
    const rateOf: CommandRound["rateOf"] = (targetId, sourceIds, purpose) => {
      const { bytesPerSecondMax } = purpose === "balance" ? preset.balance : preset.repair;
      return Math.max(1, Math.floor(bytesPerSecondMax * this.#pace.shareOf([targetId, ...sourceIds.slice(0, 1)])));
    };
    return this.#sender.send({ ...commands, nodes, term: this.#term, memory: this.#memory, rateOf });
  }
}
