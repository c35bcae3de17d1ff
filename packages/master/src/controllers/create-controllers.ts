import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, KeyValueStore, Timers } from "@holdfast/runtime";
import type { Submitter } from "../application/submission.ts";
import { decideExpireSessions } from "../domain/accounts/users/decide-sessions.ts";
import { decideAdoptTrash } from "../domain/accounts/users/remove-user.ts";
import { decideExpireArchives } from "../domain/files/zip/decide.ts";
import { decideFleetExpiry } from "../domain/cluster/nodes/decide-expiry.ts";
import { decideRetire } from "../domain/cluster/nodes/decide-replacement.ts";
import { decideContinueCopy } from "../domain/files/copy/decide.ts";
import { decideInitialise } from "../domain/cluster/setup/initialise.ts";
import { decideContinuePurge } from "../domain/files/entries/decide-purge.ts";
import { clusterTable, type ClusterRecord } from "../domain/kernel/state.ts";
import { readerOf } from "../domain/store/tables.ts";
import { decideExpireUploads } from "../domain/files/uploads/decide.ts";
import { decideContinueEviction } from "../domain/files/versions/eviction.ts";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import type { Controller } from "./controller.ts";
import type { FleetProgress } from "./fleet-progress.ts";
import { createDamagedController } from "./damaged/controller.ts";
import { createFeatureLevelController, type FeatureLevelControllerOptions } from "./feature-level/controller.ts";
import { createGarbageController } from "./garbage/controller.ts";
import { createGauges } from "./gauges.ts";
import { createLivenessController } from "./liveness/controller.ts";
import { createMastersController, type MastersControllerOptions } from "./masters/controller.ts";
import { createRemovedController } from "./removed/controller.ts";
import { createCopiesController, type CopiesControllerOptions } from "./copies-controller.ts";
import type { PresetInForce } from "./preset-in-force.ts";
import { createRestingSubmitter } from "./resting-submitter.ts";
import { createStepController, type StepControllerOptions } from "./step-controller.ts";
import { createThinningController } from "./thinning-controller.ts";

/** Events, and chunks that become garbage by them, of one batch of housekeeping. */
const batchCostMax = 200;

/** Entries of one batch that go to another trash. Each changes about ten rows. */
const adoptedAtOnceMax = 100;

/** Drills, maintenance and join tokens end by themselves within this time. */
const fleetExpiryIntervalMs = 500;

/** Replaced nodes that nothing depends on any more are removed within this time. */
const retirementIntervalMs = 1000;

export interface ControllersOptions
  extends
    MastersControllerOptions,
    Pick<FeatureLevelControllerOptions, "masters">,
    Pick<CopiesControllerOptions, "copySets" | "leadership" | "progress" | "sendOrder"> {
  readonly config: ClusterRecord;
  readonly preset: () => PresetInForce;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly observer: FleetObserver;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Where draining and balancing leave their numbers. */
  readonly fleetProgress: FleetProgress;
  /** Whether this master's disk is nearly full. */
  readonly isDiskLow: () => boolean;
}

/** Everything that the leader does on its own. */
export function createControllers(options: ControllersOptions): readonly Controller[] {
  // The pauses of the step controllers stay as they are at the start; they only say how soon work is noticed.
  const preset = options.preset();
  const { store, copySets, submitter, observer, clock, timers, logger, metrics } = options;
  const steps = { store, submitter: createRestingSubmitter({ submitter, clock, timers }), clock };
  return [
    createInitialiser(options),
    createGauges({ store, copySets, observer, metrics }),
    createLivenessController({ store, submitter, observer, clock, logger }),
    createCopiesController(options),
    createMastersController(options),
    createFeatureLevelController(options),
    createGarbageController({ ...steps, intervalMs: preset.garbageIntervalMs }),
    createDamagedController({ ...steps, intervalMs: preset.garbageIntervalMs }),
    createRemovedController({ ...steps, intervalMs: preset.garbageIntervalMs }),
    createThinningController({ ...steps, intervalMs: preset.purgeIntervalMs }),
    createStepController({
      ...steps,
      name: "folder-copy",
      intervalMs: preset.purgeIntervalMs,
      decide: (tables) => decideContinueCopy(tables, { isDiskLow: options.isDiskLow() }),
    }),
    createStepController({
      ...steps,
      name: "replacement",
      intervalMs: retirementIntervalMs,
      decide: decideRetire,
    }),
    createStepController({
      ...steps,
      name: "purge",
      intervalMs: preset.purgeIntervalMs,
      decide: (tables) => decideContinuePurge(tables, batchCostMax),
    }),
    createStepController({
      ...steps,
      name: "adopted-trash",
      intervalMs: preset.purgeIntervalMs,
      decide: (tables) => decideAdoptTrash(tables, adoptedAtOnceMax),
    }),
    createStepController({
      ...steps,
      name: "eviction",
      intervalMs: preset.purgeIntervalMs,
      decide: decideContinueEviction,
    }),
    ...createExpiryControllers(steps, preset),
  ];
}

/** They end what has had its time. */
function createExpiryControllers(
  steps: Pick<StepControllerOptions, "store" | "submitter" | "clock">,
  preset: PresetInForce,
): readonly Controller[] {
  return [
    createStepController({
      ...steps,
      name: "upload-expiry",
      intervalMs: preset.expiryIntervalMs,
      decide: (tables, atMs) => decideExpireUploads(tables, { atMs, costMax: batchCostMax }),
    }),
    createStepController({
      ...steps,
      name: "archive-expiry",
      intervalMs: preset.expiryIntervalMs,
      decide: (tables, atMs) => decideExpireArchives(tables, { atMs, eventsMax: batchCostMax }),
    }),
    createStepController({
      ...steps,
      name: "fleet-expiry",
      intervalMs: fleetExpiryIntervalMs,
      decide: decideFleetExpiry,
    }),
    createStepController({
      ...steps,
      name: "session-expiry",
      intervalMs: preset.expiryIntervalMs,
      decide: (tables, atMs) => decideExpireSessions(tables, { atMs, eventsMax: batchCostMax }),
    }),
  ];
}

/** The first event of the log, by whoever leads first; afterwards it does nothing. */
function createInitialiser({ config, store, submitter, logger }: ControllersOptions): Controller {
  return {
    name: "setup",
    intervalMs: 1000,
    step: async () => {
      const cluster = readerOf(store).get(clusterTable, []);
      if (cluster !== undefined) return;
      const { clusterId, chunkSizeBytes, replication } = config;
      logger.info("master.initialising", { clusterId, chunkSizeBytes, replication });
      await submitter.submit({
        actor: "setup",
        decide: (tables) => decideInitialise(tables, { clusterId, chunkSizeBytes, replication }),
      });
    },
  };
}
