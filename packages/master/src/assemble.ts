import { masterReserveBytesDefault } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { resolveSettings, type RaftNode } from "@holdfast/raft";
import type { Network } from "@holdfast/rpc";
import type { KeyValueStore } from "@holdfast/runtime";
import type { CopySetIndex } from "./application/copy-set-index.ts";
import { CommandHandler } from "./application/command-handler.ts";
import { FreedSpace } from "./application/freed-space.ts";
import { readProgress } from "./application/fold-entry.ts";
import { LogClock } from "./application/log-clock.ts";
import { ReadGate } from "./application/read-gate.ts";
import type { NodeDigests } from "./application/node-digests.ts";
import type { PackIndex } from "./application/pack-index.ts";
import type { StateHashes } from "./application/state-hashes.ts";
import type { ProjectionsStateMachine } from "./application/state-machine.ts";
import { noteRepair, type StoredTables } from "./application/stored-tables.ts";
import { StateAuditor } from "./audit/state-auditor.ts";
import { TableUpkeep } from "./audit/table-upkeep.ts";
import { ClockComparison } from "./clocks/clock-comparison.ts";
import { ClusterClock } from "./clocks/cluster-clock.ts";
import type { MasterConfig } from "./config.ts";
import { ControllerRunner } from "./controllers/controller.ts";
import { createControllers } from "./controllers/create-controllers.ts";
import { FleetProgress } from "./controllers/fleet-progress.ts";
import { presetInForce, type PresetInForce } from "./controllers/preset-in-force.ts";
import { ReplicaSearch } from "./controllers/replica-search/replica-search.ts";
import { RepairProgress } from "./controllers/repair/progress.ts";
import { planInPlace, type InPlacePlan } from "./domain/files/content/in-place.ts";
import { readerOf, type TableReader } from "./domain/store/tables.ts";
import { feedApplied } from "./feed-applied.ts";
import { DiskGuard } from "./disk-guard.ts";
import { ChangeFeed } from "./projections/change-feed.ts";
import type { NameIndex } from "./projections/search/name-index.ts";
import { createCommandService } from "./services/command-service.ts";
import type { RecentHistory } from "./history/recent-history.ts";
import { keepHistory } from "./history/keep-history.ts";
import { createFleet, type Fleet } from "./services/fleet-service.ts";
import { FleetObserver } from "./observed/fleet-observer.ts";
import { createJoinGate } from "./services/fleet/join-gate.ts";
import { leadershipOf } from "./observed/leadership.ts";
import { createFsckService } from "./services/fsck-service.ts";
import { createJoinService } from "./services/join-service.ts";
import { createBackupService } from "./services/backup-service.ts";
import { MachineObserver } from "./observed/machine-observer.ts";
import { createMachineService } from "./services/machine-service.ts";
import { createWatchService } from "./services/watch-service.ts";
import { createQueryServices, viewMasters } from "./query-services.ts";
import type { MasterPorts } from "./server.ts";
import { listMembers, masterNames } from "./master-names.ts";

/** The opened log and tables of a master, before it serves anything. */
export interface Core {
  readonly config: MasterConfig;
  readonly ports: MasterPorts;
  readonly tables: StoredTables;
  /** The tables behind their cache; all reads and writes go through it. */
  readonly store: KeyValueStore;
  readonly copySets: CopySetIndex;
  readonly digests: NodeDigests;
  readonly packs: PackIndex;
  readonly hashes: StateHashes;
  readonly names: NameIndex;
  readonly stateMachine: ProjectionsStateMachine;
  readonly raft: RaftNode;
}

/** The components of a master. */
export interface Parts {
  readonly services: Parameters<Network["listen"]>[1];
  readonly controllers: ControllerRunner;
  readonly fleet: Fleet;
  readonly feed: ChangeFeed;
  readonly observer: FleetObserver;
  readonly machines: MachineObserver;
  readonly guard: DiskGuard;
  readonly history: RecentHistory;
  readonly auditor: StateAuditor;
  readonly upkeep: TableUpkeep;
  readonly clocks: ClockComparison;
  /** See `Master.failed`. */
  readonly health: { failure?: string };
  readonly logger: Logger;
}

/** Creates the components and connects them. Starts nothing. */
export function assemble(core: Core): Parts {
  const { config, ports, store, copySets, digests, stateMachine, raft } = core;
  const { timers, logger, metrics } = ports;
  const common = createCommon(core);
  const { clusterClock, clock, leadership, observer, submitter } = common;
  const joinGate = createJoinGate(config.joinSecret);
  const members = () => listMembers(config, raft);
  const masterAddresses = () => members().map(({ address }) => address);
  const fleet = createFleet({ ...common, store, digests, joinGate, masterAddresses, timers, logger });
  const feed = new ChangeFeed(stateMachine.appliedIndex());
  const refuseNodes = (reasons: ReadonlyMap<string, string>): void => ports.certificates?.refuseNodes(reasons);
  feedApplied({ stateMachine, store, metrics, feed, fleet, observer, leadership, refuseNodes });
  const progress = new RepairProgress();
  const fleetProgress = new FleetProgress();
  const clocks = compareClocks(core, clusterClock);
  const reserveBytes = config.diskReserveBytes ?? masterReserveBytesDefault;
  const guard = new DiskGuard({ disk: ports.disk, timers, logger, path: config.data, reserveBytes });
  const { auditor, upkeep } = checkTables(core, guard);
  const views = viewMasters(core, { clock, clocks, guard, auditor });
  const controllers = createControllers({
    ...ports,
    ...common,
    ...views,
    raft,
    config,
    store,
    copySets,
    progress,
    fleetProgress,
    isDiskLow: () => guard.isLow(),
    sendOrder: (nodeId, order) => fleet.order(nodeId, order),
  });
  const search = new ReplicaSearch({ ...ports, ...common, store, copySets });
  const history = keepHistory({ ...ports, store, copySets, stateMachine, leadership, observer, progress });
  const freedSpace = new FreedSpace(ports.clock);
  stateMachine.onApplied(({ events }) => freedSpace.note(events));
  const issuer = ports.certificates?.issuer;
  const backups = {
    backup: ports.backup,
    snapshots: stateMachine.snapshots,
    gate: common.gate,
    members,
    clock: clusterClock,
  };
  const services = [
    createCommandService({ ...common, store, guarded: guard.guard(submitter), freedSpace }),
    ...createQueryServices(core, { ...common, ...views, clocks, progress, fleetProgress, history, guard }),
    createWatchService(feed),
    createFsckService({ ...ports, ...common, store, copySets, search }),
    createBackupService(backups),
    createMachineService({ ...ports, ...common, ...backups, store, joinGate }),
    fleet.service,
    createJoinService({ clusterId: config.clusterId, issuer, store, leadership, joinGate, clock, logger }),
  ];
  return {
    services,
    controllers: new ControllerRunner({ controllers: [...controllers, search], timers, logger }),
    fleet,
    feed,
    observer,
    machines: common.machines,
    guard,
    history,
    auditor,
    upkeep,
    clocks,
    health: {},
    logger,
  };
}

/** Objects that services and controllers share. */
export interface Common {
  readonly clusterClock: ClusterClock;
  readonly clock: LogClock;
  /** By the applied tables, or by those given. */
  readonly preset: (tables?: TableReader) => PresetInForce;
  readonly leadership: ReturnType<typeof leadershipOf>;
  readonly observer: FleetObserver;
  readonly machines: MachineObserver;
  readonly writeCopiesMin: number;
  readonly submitter: CommandHandler;
  readonly gate: ReadGate;
  /** What compaction can do now for nodes that are low on space, without the packs to skip. */
  readonly planInPlace: (skippedPackIds?: readonly number[]) => InPlacePlan;
}

function createCommon({ config, ports, store, packs, stateMachine, raft }: Core): Common {
  const tables = readerOf(store);
  const clusterClock = new ClusterClock(ports.clock);
  const clock = new LogClock(clusterClock, readProgress(tables).atMs);
  const dateMs = (): number => clusterClock.wallMs();
  stateMachine.onApplied(({ atMs }) => clock.note(atMs));
  stateMachine.onReplaced(() => clock.note(readProgress(tables).atMs));
  const preset = (state = tables): PresetInForce => presetInForce(config, state);
  const observer = new FleetObserver(clock, preset(), dateMs);
  const writeCopiesMin = config.writeCopiesMin ?? 2;
  const submitter = new CommandHandler({
    raft,
    store,
    stateMachine,
    clock,
    dateMs,
    metrics: ports.metrics,
    observedNodes: () => observer.observedNodes(),
    writeCopiesMin,
  });
  return {
    clusterClock,
    clock,
    preset,
    leadership: leadershipOf(raft),
    observer,
    machines: new MachineObserver(ports.clock),
    writeCopiesMin,
    submitter,
    gate: new ReadGate(raft),
    planInPlace: (skippedPackIds = []) =>
      planInPlace(tables, {
        packs: packs.packs() ?? [],
        skippedPackIds,
        nodes: observer.observedNodes(),
        writeCopiesMin,
      }),
  };
}

function checkTables({ config, ports, tables, hashes, stateMachine, raft }: Core, guard: DiskGuard) {
  const raftSettings = resolveSettings(config.raft);
  const place = { ...ports, data: config.data };
  return {
    auditor: new StateAuditor({ ...ports, hashes, raft, noteRepair: (reason) => noteRepair(place, reason) }),
    upkeep: new TableUpkeep({
      ...ports,
      tables,
      stateMachine,
      raft,
      raftSettings,
      scrubIntervalMsMin: config.tableScrubIntervalMsMin,
      isDiskLow: () => guard.isLow(),
    }),
  };
}

function compareClocks({ config, ports, raft }: Core, clusterClock: ClusterClock): ClockComparison {
  const { self, peers: others } = masterNames(config, raft);
  // A master that leads alone must not depend on its standby to know the time.
  const peers = () => (raft.status().voters.join() === String(self.id) ? [] : others());
  return new ClockComparison({ ...ports, self: self.id, peers, machine: ports.clock, clusterClock });
}
