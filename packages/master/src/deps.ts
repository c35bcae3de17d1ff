import type { InPlacePlan } from "@holdfast/domain/files";
import type { DerivedValues } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { Logger } from "@holdfast/observability";
import type { RaftNode, RaftPorts } from "@holdfast/raft";
import type { Network } from "@holdfast/rpc";
import type { Rest, RestState } from "@holdfast/runtime";
import type { CommandHandler } from "./application/command-handler.ts";
import type { CommitTimes } from "./application/commit-times.ts";
import type { LogClock } from "./application/log-clock.ts";
import type { ProjectionsPlace } from "./application/projections-store.ts";
import type { ReadGate } from "./application/read-gate.ts";
import type { RecentDigests } from "./application/recent-digests.ts";
import type { RowMap, RowMapOptions } from "./application/row-map.ts";
import type { ProjectionsStateMachine } from "./application/state-machine.ts";
import type { StoredTables } from "./application/stored-tables.ts";
import type { RevocationTracker } from "./archive/revocations.ts";
import type { StateAuditor } from "./audit/state-auditor.ts";
import type { TableUpkeep } from "./audit/table-upkeep.ts";
import type { ClockComparison } from "./clocks/clock-comparison.ts";
import type { ClusterClock } from "./clocks/cluster-clock.ts";
import type { MasterConfig } from "./config.ts";
import type { ControllerRunner } from "./controllers/controller.ts";
import type { PresetInForce } from "./controllers/preset-in-force.ts";
import type { StagingController } from "./controllers/staging/staging-controller.ts";
import type { TimeRecorder } from "./controllers/time-recorder.ts";
import type { DiskGuard } from "./disk-guard.ts";
import type { CopySetIndex } from "./indexes/copy-set-index.ts";
import type { NodeDigests } from "./indexes/node-digests.ts";
import type { PackIndex } from "./indexes/pack-index.ts";
import type { FleetObserver } from "./observed/fleet-observer.ts";
import type { IdentityObserver } from "./observed/identity-observer.ts";
import type { Leadership } from "./observed/leadership.ts";
import type { MachineObserver } from "./observed/machine-observer.ts";
import type { RestoreObserver } from "./observed/restore-observer.ts";
import type { UnlockObserver } from "./observed/unlock-observer.ts";
import type { ChangeFeed } from "./projections/change-feed.ts";
import type { NameIndex } from "./projections/search/name-index.ts";
import type { FolderRollback, RollbackGuard } from "./recovery/rollback-guard.ts";
import type { History } from "./samples/history.ts";
import type { BackupPorts } from "./services/backup-service.ts";
import type { ClientScheduler } from "./services/client-scheduler.ts";
import type { UnlockRecorder } from "./services/encryption/unlock-recorder.ts";
import type { Fleet } from "./services/fleet-service.ts";
import type { CertificateIssuer } from "./services/join-service.ts";
import type { ListingSnapshots } from "./services/listing-snapshots.ts";

export interface MasterPorts
  extends RaftPorts, Pick<ProjectionsPlace, "openStore" | "removeStore">, Pick<RowMapOptions, "checkRow"> {
  /** Issues certificates, and is told which nodes have been removed. Absent if the cluster does not use TLS. */
  readonly certificates?: {
    readonly issuer: CertificateIssuer;
    readonly refuseNodes: (reasons: ReadonlyMap<string, string>) => void;
  };
  /**
   * The 32-byte encryption keys that gateways fetch with `GetSealingKeys`. The list is empty if the cluster has no
   * secret from which to derive keys.
   */
  readonly encryptionKeys: readonly Uint8Array[];
  /** Absent in the simulator, where no backups are made. */
  readonly backup?: BackupPorts;
  /** Set if the data folder may have been rolled back since this master last ran. */
  readonly rollback?: FolderRollback | undefined;
}

/** The opened log and tables of a master, before it serves anything. */
export interface Core {
  readonly config: MasterConfig;
  readonly ports: MasterPorts;
  readonly tables: StoredTables;
  /** The decoded rows of the tables. All reads and writes must use this store. */
  readonly store: RowMap;
  readonly copySets: CopySetIndex;
  readonly digests: NodeDigests;
  readonly packs: PackIndex;
  readonly derived: DerivedValues;
  readonly recentDigests: RecentDigests;
  readonly names: NameIndex;
  readonly stateMachine: ProjectionsStateMachine;
  readonly raft: RaftNode;
}

/** Objects that services and controllers share. */
export interface Common {
  readonly clusterClock: ClusterClock;
  readonly clock: LogClock;
  /** The masters rest together. To wake them, use `machineRest`. */
  readonly rest: RestState;
  readonly machineRest: Rest;
  readonly timeRecorder: TimeRecorder;
  /** Returns the current preset. It is read from the given tables, or by default from the tables of the applied log. */
  readonly preset: (tables?: TableReader) => PresetInForce;
  readonly leadership: Leadership;
  readonly observer: FleetObserver;
  readonly machines: MachineObserver;
  readonly identities: IdentityObserver;
  readonly unlocks: UnlockObserver;
  readonly restores: RestoreObserver;
  readonly writeCopiesMin: number;
  readonly submitter: CommandHandler;
  readonly commitTimes: CommitTimes;
  readonly gate: ReadGate;
  /** See `followAccessIndex`. */
  readonly accessIndex: () => number;
  readonly revocations: RevocationTracker;
  readonly scheduler: ClientScheduler;
  readonly rollbackGuard: RollbackGuard;
  readonly staging: StagingController;
  /** Plans how to compact packs on nodes that are low on space. The packs in `skippedPackIds` are not considered. */
  readonly planInPlace: (skippedPackIds?: readonly number[]) => InPlacePlan;
}

/** The components of a master. */
export interface MasterDeps {
  readonly services: Parameters<Network["listen"]>[1];
  readonly controllers: ControllerRunner;
  readonly staging: StagingController;
  readonly timeRecorder: TimeRecorder;
  readonly fleet: Fleet;
  readonly feed: ChangeFeed;
  readonly listings: ListingSnapshots;
  readonly observer: FleetObserver;
  readonly machines: MachineObserver;
  readonly unlockRecorder: UnlockRecorder;
  readonly guard: DiskGuard;
  readonly history: History;
  readonly auditor: StateAuditor;
  readonly rollbackGuard: RollbackGuard;
  readonly upkeep: TableUpkeep;
  readonly clocks: ClockComparison;
  /** Once the master has failed, `failure` contains the error message. */
  readonly health: { failure?: string };
  readonly logger: Logger;
}
