import { alertUrlRecipientId, secondMs } from "@holdfast/base";
import { alertUrlTable, findAdministrators, readAlerts } from "@holdfast/domain/accounts";
import { rebootingNodeIds } from "@holdfast/domain/cluster";
import { readerOf } from "@holdfast/domain/store";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import {
  restIntervalMs,
  type Clock,
  type KeyValueStore,
  type Rest,
  type RestState,
  type Timers,
} from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { submitEvents } from "../../controllers/controller.ts";
import { sampleIntervalMs } from "../../samples/sample-store.ts";
import type { OverviewInput } from "../overview/input.ts";
import { findProblems } from "../overview/problems.ts";
import { isOffline, isResponding } from "../overview/states.ts";
import { advanceTimings, hasRecentProblem, planAlert, type Health, type Timings } from "./plan.ts";

/** After a longer time without an observation, this master no longer knows how long a problem has lasted. */
const gapMsMax = 30 * secondMs;

interface AlertMonitorOptions {
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  /** Leader time. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rest: RestState;
  readonly machineRest: Rest;
}

/** Follows the health problems on the leader, and commits the alerts and all-clears that are due. */
export class AlertMonitor {
  readonly #options: AlertMonitorOptions;
  readonly #startedAtMs: number;
  #observedAtMs = -Infinity;
  #wasResting = false;
  #timings: Timings = new Map();

  constructor(options: AlertMonitorOptions) {
    this.#options = options;
    this.#startedAtMs = options.clock.monotonicMs();
  }

  /** Call this with every sample while this master is the leader. Errors from `Submitter.submit` are passed on. */
  async observe(view: OverviewInput, signal: AbortSignal): Promise<void> {
    const { store, submitter, clock, timers, rest, machineRest } = this.#options;
    const tables = readerOf(store);
    const nowMs = clock.monotonicMs();
    const { problems } = readAlerts(tables);
    const health = healthOf(view, nowMs - this.#startedAtMs, rebootingNodeIds(tables, clock.wallMs()));
    const elapsedMs = nowMs - this.#observedAtMs;
    const hasGap = elapsedMs > gapMsMax + (this.#wasResting ? restIntervalMs : 0);
    // A problem that is first seen after a rest has only just begun, even if the cluster is already resting again.
    const hasEndedRest =
      this.#wasResting && (!rest.isResting || hasRecentProblem(advanceTimings(this.#timings, health, problems, 0)));
    const countedMs = hasEndedRest ? Math.min(elapsedMs, sampleIntervalMs) : elapsedMs;
    [this.#observedAtMs, this.#wasResting] = [nowMs, rest.isResting];
    this.#timings = hasGap ? new Map() : advanceTimings(this.#timings, health, problems, countedMs);
    // At rest, the next sample would delay the alert by up to a minute.
    if (hasRecentProblem(this.#timings)) machineRest.keepAwake(2 * sampleIntervalMs);
    if (planAlert(this.#timings, problems, clock.wallMs()) === undefined) return;
    const slices = findAdministrators(tables);
    let slice = slices.next();
    for (; slice.done !== true; slice = slices.next()) await timers.sleep(0, signal);
    const recipientIds = [...slice.value, ...(tables.get(alertUrlTable, []) ? [alertUrlRecipientId] : [])];
    // In a new cluster, the alert waits for the first administrator.
    if (recipientIds.length === 0) return;
    await submitEvents(submitter, "alerts", (current, { atMs }) => {
      const planned = planAlert(this.#timings, readAlerts(current).problems, atMs);
      return planned === undefined ? [] : [{ kind: "alertIssued", ...planned, recipientIds }];
    });
  }
}

function healthOf(view: OverviewInput, uptimeMs: number, rebootingIds: readonly number[]): Health {
  const { status, machines, nowMs } = view;
  const deadNodes = status.nodes.filter(({ liveness }) => liveness === Liveness.DEAD);
  const maintainedNodes = deadNodes.filter(
    ({ intent, nodeId }) => intent === Intent.MAINTENANCE || rebootingIds.includes(nodeId),
  );
  const maintainedIds = new Set(maintainedNodes.map(({ nodeId }) => nodeId));
  const maintainedMachines = machines.filter(
    ({ nodeIds }) =>
      nodeIds.some((nodeId) => rebootingIds.includes(nodeId)) ||
      (nodeIds.length > 0 && nodeIds.every((nodeId) => maintainedIds.has(nodeId))),
  );
  const silent = [
    ...machines.filter(isOffline),
    ...status.masters.filter((master) => !isResponding(master)),
    ...deadNodes.filter(({ intent }) => intent === Intent.ACTIVE || intent === Intent.MAINTENANCE),
    ...(view.offsite?.targets ?? []).filter(({ isSuspended }) => isSuspended).map(({ settings }) => settings),
  ];
  return {
    problems: findProblems(view).map((problem) => ({
      ...problem,
      // The time during which the whole cluster was stopped does not count.
      ageMs: problem.sinceMs === 0n ? 0 : Math.min(nowMs - Number(problem.sinceMs), uptimeMs),
    })),
    silentNames: silent.map(({ name }) => name),
    maintainedNames: [...maintainedNodes, ...maintainedMachines].map(({ name }) => name),
  };
}
