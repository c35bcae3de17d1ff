import { ignoreHoldfastError } from "@holdfast/base";
import type { ServedService } from "@holdfast/rpc";
import type { FleetProgress } from "./controllers/fleet-progress.ts";
import type { RepairProgress } from "./controllers/repair/progress.ts";
import type { Common, Core } from "./deps.ts";
import type { DiskGuard } from "./disk-guard.ts";
import { masterNames } from "./master-names.ts";
import { CommandRate } from "./samples/command-rate.ts";
import { FailedRequests } from "./samples/failed-requests.ts";
import { History } from "./samples/history.ts";
import { countsOf, takeSample } from "./samples/take-sample.ts";
import { AlertMonitor } from "./services/alerts/alert-monitor.ts";
import { createClusterStatus } from "./services/cluster-status.ts";
import { createHistoryService } from "./services/history-service.ts";
import type { MasterList } from "./services/master-list.ts";
import { readOverviewInput } from "./services/overview-service.ts";
import { findSinglePointsOfFailure } from "./services/overview/outages.ts";

/**
 * Creates the recorder that samples the cluster's state over time, and the service that returns the samples. Call
 * `history.start` to begin sampling. Each sample also checks whether an alert is due.
 */
export function recordHistory(
  core: Core,
  deps: Common & {
    readonly masters: MasterList;
    readonly progress: RepairProgress;
    readonly fleetProgress: FleetProgress;
    readonly guard: DiskGuard;
  },
): { readonly history: History; readonly service: ServedService } {
  const { config, ports, raft, stateMachine } = core;
  const { leadership, observer, progress, guard } = deps;
  const commands = new CommandRate(ports.clock);
  stateMachine.onApplied((batch) => commands.note(batch));
  const failedRequests = new FailedRequests();
  const clusterStatus = createClusterStatus({ ...core, ...deps, repair: () => progress.get() });
  const { peers } = masterNames(config, raft);
  const alerts = new AlertMonitor({ ...deps, store: core.store, timers: ports.timers });
  const history = new History({
    ...ports,
    rest: raft.rest,
    appliedIndex: () => stateMachine.appliedIndex(),
    data: config.data,
    clock: deps.clusterClock,
    leadership,
    peers: () => peers().map(({ address }) => address),
    isDiskLow: () => guard.isLow(),
    sample: async (signal) => {
      const view = await readOverviewInput({ ...core, ...deps, clusterStatus }, signal);
      // An alert that could not be committed is planned again with the next sample.
      await alerts.observe(view, signal).catch(ignoreHoldfastError);
      return takeSample({
        status: view.status,
        machineCount: view.machines.length,
        mustStay: [...findSinglePointsOfFailure(view).keys()].map(({ name }) => name),
        observer,
        copyBytesPerSecond: progress.copyRate().bytesPerSecond,
        commandsPerSecond: () => commands.perSecond(),
        failedRequests: () => failedRequests.take(),
      });
    },
  });
  progress.onShortage((chunks) => history.noteCounts(countsOf(chunks)));
  return { history, service: createHistoryService({ samples: history.store, failedRequests, leadership }) };
}
