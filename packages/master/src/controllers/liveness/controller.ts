import { decideNodesDown, decideNodesUp, listNodes, type NodeRow } from "@holdfast/domain/cluster";
import { readerOf } from "@holdfast/domain/store";
import type { Logger } from "@holdfast/observability";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import { leaderTimeMs } from "../../application/fold-entry.ts";
import type { Submitter } from "../../application/submission.ts";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import { planLiveness } from "../../observed/liveness/plan.ts";
import { submitEvents, type Controller } from "../controller.ts";
import type { Prober } from "./prober.ts";

const checkIntervalMs = 500;
/**
 * If a step runs this much later than scheduled, the master's process must have been paused, and it may have heartbeats
 * that it has not read yet. A shorter pause cannot make a node look dead, because each step is scheduled no later than
 * the time at which the first node would become suspect.
 */
const lateCheckMs = 1500;

export interface LivenessControllerOptions {
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly observer: FleetObserver;
  readonly prober: Pick<Prober, "step">;
  /** Called in the first step of each term. */
  readonly onElected?: (isLeading: () => boolean) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Commits NodeDown and NodeUp when a node's observed liveness differs from the committed state. */
export function createLivenessController(options: LivenessControllerOptions): Controller {
  const { store, submitter, observer, prober, clock, logger } = options;
  let nextCheck: { readonly atMs: number; readonly isStillLeading: () => boolean } | undefined;
  let warned: ReadonlySet<number> = new Set();
  const logWarningChanges = (rows: readonly NodeRow[]): void => {
    const now = new Set<number>();
    for (const { nodeId, name } of rows) {
      const warning = observer.warningOf(nodeId);
      if (warning === undefined) continue;
      now.add(nodeId);
      if (!warned.has(nodeId)) logger.warn("liveness.caution", { nodeId, name, ...warning });
    }
    for (const nodeId of warned) if (!now.has(nodeId)) logger.info("liveness.caution_over", { nodeId });
    warned = now;
  };
  return {
    name: "liveness",
    intervalMs: checkIntervalMs,
    usesObservations: true,
    step: async (isLeading) => {
      const nowMs = clock.monotonicMs();
      if (nextCheck?.isStillLeading() !== true) options.onElected?.(isLeading);
      else if (nowMs - nextCheck.atMs > lateCheckMs) {
        logger.warn("liveness.late_look", { lateMs: Math.round(nowMs - nextCheck.atMs) });
        observer.forgive();
      }
      const tables = readerOf(store);
      const rows = listNodes(tables);
      const dueInMs = Math.min(observer.judge(tables, rows, leaderTimeMs(clock, tables)), prober.step(isLeading));
      nextCheck = { atMs: nowMs + Math.max(checkIntervalMs, dueInMs), isStillLeading: isLeading };
      logWarningChanges(rows);
      const plan = planLiveness(observer.view(rows));
      if (plan.down.length === 0 && plan.up.length === 0) return dueInMs;
      for (const { nodeId, reason } of plan.down) logger.warn("liveness.node_down", { nodeId, reason });
      for (const nodeId of plan.up) logger.info("liveness.node_up", { nodeId });
      await submitEvents(submitter, "liveness", (current, { atMs }) => [
        ...decideNodesDown(current, plan.down, atMs),
        ...decideNodesUp(current, plan.up),
      ]);
      return 0;
    },
  };
}
