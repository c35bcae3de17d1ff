import { HoldfastError } from "@holdfast/base";
import { readProgress } from "./application/fold-entry.ts";
import type { ClockComparison } from "./clocks/clock-comparison.ts";
import type { FleetProgress } from "./controllers/fleet-progress.ts";
import type { RepairProgress } from "./controllers/repair/progress.ts";
import type { Common, Core, MasterDeps } from "./deps.ts";
import type { DiskGuard } from "./disk-guard.ts";
import { unreadableSets } from "./domain/cluster/chunks/availability.ts";
import { placementNodes } from "./domain/cluster/nodes/placement-nodes.ts";
import { roomForUploads } from "./domain/cluster/nodes/room.ts";
import { freeBytesAmong } from "./domain/cluster/nodes/shared-disks.ts";
import { clusterTable } from "./domain/kernel/state.ts";
import { readerOf } from "./domain/store/tables.ts";
import type { History } from "./history/history.ts";
import { masterNames } from "./master-names.ts";
import { cached } from "./services/cached.ts";
import { createClusterStatus, type ClusterStatus } from "./services/cluster-status.ts";
import { createFleetQueryService } from "./services/fleet-query-service.ts";
import { createPlaceRanker } from "./services/fleet/rank-places.ts";
import type { ListingSnapshots } from "./services/listing-snapshots.ts";
import { createMasterList, type MasterList } from "./services/master-list.ts";
import { createOverviewService } from "./services/overview-service.ts";
import { createQueryService } from "./services/query-service.ts";
import { masterToWire } from "./wire/master.ts";

/** Objects that the query services need. */
interface QueryDeps extends Omit<Common, "submitter"> {
  readonly clocks: ClockComparison;
  readonly progress: RepairProgress;
  readonly fleetProgress: FleetProgress;
  readonly history: History;
  readonly guard: DiskGuard;
  readonly listings: ListingSnapshots;
}

/** How this master sees itself and the other masters. */
interface MasterViews {
  readonly self: () => ReturnType<typeof masterToWire>;
  readonly masters: MasterList;
}

/** Creates the views that queries and controllers share. */
export function viewMasters(
  { config, store, raft, tables: { repaired } }: Core,
  { clock, clocks, guard, auditor }: Pick<QueryDeps, "clock" | "clocks" | "guard"> & Pick<MasterDeps, "auditor">,
): MasterViews {
  const { self: own, peers } = masterNames(config, raft);
  const tables = readerOf(store);
  const self: MasterViews["self"] = () => {
    const { appliedIndex } = readProgress(tables);
    return masterToWire(raft.status(), {
      ...own,
      appliedIndex,
      fileSystemId: guard.fileSystemId,
      hasDiskRoom: !guard.isLow(),
      repaired,
      isStateDisputed: auditor.isDisputed,
    });
  };
  return { self, masters: createMasterList({ clock, self, peers, clocks, raft }) };
}

function queryService(
  core: Core,
  deps: QueryDeps & MasterViews,
  clusterStatus: ClusterStatus,
): ReturnType<typeof createQueryService> {
  const { config, ports, store, hashes, raft } = core;
  const { gate, clock, self, observer, writeCopiesMin } = deps;
  return createQueryService({
    scheduler: deps.scheduler,
    snapshots: deps.listings,
    raft,
    gate,
    store,
    clock,
    hashes,
    names: core.names,
    machine: ports.clock,
    self,
    planInPlace: deps.planInPlace,
    rankPlaces: createPlaceRanker(() => observer.observedNodes()),
    hasUnreadableChunks: cached(
      ports.clock,
      async () => unreadableSets(readerOf(store), await core.copySets.sets()).length > 0,
    ),
    freeBytes: (tables) => {
      const nodes = placementNodes(tables, { nodes: observer.observedNodes() });
      // A new leader knows of no free space until the nodes report, or are declared down. Callers try again meanwhile.
      if (nodes.some((node) => node.isActive && node.liveness === "unknown"))
        throw new HoldfastError(
          "unavailable",
          "Not all nodes have reported their free space yet. Try again in a moment.",
        );
      const usable = nodes.filter((node) => node.isActive && node.isWritable && node.liveness !== "dead");
      const replication = tables.get(clusterTable, [])?.replication ?? config.replication;
      return roomForUploads(
        freeBytesAmong(
          usable.map(({ nodeId, freeBytes }) => ({
            freeBytes,
            disks: observer.lastReport(nodeId)?.details?.disks ?? [],
          })),
        ),
        { replication, writeCopiesMin },
      );
    },
    pause: () => ports.timers.sleep(0),
    encryptionKeys: ports.encryptionKeys,
    clusterStatus,
  });
}

function fleetQueryService(core: Core, deps: QueryDeps & MasterViews): ReturnType<typeof createFleetQueryService> {
  const { ports, store, copySets } = core;
  const { gate, clock, leadership, observer, preset, progress, fleetProgress, history, writeCopiesMin } = deps;
  return createFleetQueryService({
    store,
    copySets,
    gate,
    leadership,
    observer,
    clock,
    writeCopiesMin,
    preset,
    progress: fleetProgress,
    copyBytesPerSecond: () => progress.copyRate().expectedBytesPerSecond,
    pause: () => ports.timers.sleep(0),
    history,
    masters: deps.masters,
  });
}

/** Creates the query services: for files and accounts, for nodes, and for machines. */
export function createQueryServices(core: Core, deps: QueryDeps & MasterViews): MasterDeps["services"] {
  const clusterStatus = createClusterStatus({ ...core, ...deps, repair: () => deps.progress.get() });
  return [
    queryService(core, deps, clusterStatus),
    fleetQueryService(core, deps),
    createOverviewService({ ...core, ...deps, clusterStatus }),
  ];
}
