import { openRaftNode, type RaftNode, type RaftPorts } from "@holdfast/raft";
import type { Listener } from "@holdfast/rpc";
import type { KeyValueStore } from "@holdfast/runtime";
import { CopySetIndex } from "./application/copy-set-index.ts";
import { CachedStore } from "./application/cached-store.ts";
import { PackIndex } from "./application/pack-index.ts";
import { ProjectionsStore } from "./application/projections-store.ts";
import type { AppliedListener } from "./application/submission.ts";
import { NodeDigests } from "./application/node-digests.ts";
import { StateHashes } from "./application/state-hashes.ts";
import { ProjectionsStateMachine } from "./application/state-machine.ts";
import type { MasterConfig } from "./config.ts";
import { allProjections } from "./projections/all-projections.ts";
import { NameIndex } from "./projections/search/name-index.ts";
import type { BackupPorts } from "./services/backup-service.ts";
import { type CertificateIssuer } from "./services/join-service.ts";
import { assemble, type Core, type Parts } from "./assemble.ts";
import { readinessOf } from "./readiness.ts";

export interface MasterPorts extends RaftPorts {
  /**
   * Opens an ordered store in a folder, or creates it. Errors: `precondition` when another process uses it,
   * `diskFailed`.
   */
  readonly openStore: (path: string) => Promise<KeyValueStore>;
  /** Issues certificates, and receives the removed nodes. Absent when the cluster does not use TLS. */
  readonly certificates?: {
    readonly issuer: CertificateIssuer;
    readonly refuseNodes: (reasons: ReadonlyMap<string, string>) => void;
  };
  /** Secret keys of 32 bytes for gateways; see `GetSealingKeys`. Empty if the cluster has no secret to derive them from. */
  readonly sealingKeys: readonly Uint8Array[];
  /** Absent in the simulator, where no backups are made. */
  readonly backup?: BackupPorts;
}

export interface MasterReadiness {
  readonly isReady: boolean;
  /** The reason when it is not ready. */
  readonly reason?: string;
}

export interface Master {
  /** The host:port on which it listens. */
  readonly address: string;
  /** Ready when there is a leader, nearly all committed entries are applied, and the cluster was initialised. */
  readiness(): MasterReadiness;
  /** The Raft node, for checks and metrics only. */
  readonly raft: Pick<RaftNode, "status" | "subscribe">;
  /** The state hash and its index, for comparing masters. */
  foldedState(): { readonly index: number; readonly stateHash: Uint8Array };
  /** Calls back for every applied batch, for checks. Returns a function that ends this. */
  onApplied(listener: AppliedListener): () => void;
  /** Replaces the addresses of `MasterConfig.peers`. */
  setAddresses(peers: MasterConfig["peers"]): void;
  /** Refuses new calls, ends streams, stops Raft and closes the store. Idempotent. */
  stop(): Promise<void>;
}

/**
 * Starts a master: opens its log and projections, serves requests, and takes part in Raft. Errors: `wrongCluster`,
 * `precondition` (the data folder or the port is in use), `dataLoss`, `diskFailed`, `noSpace`.
 */
export async function buildMaster(config: MasterConfig, ports: MasterPorts): Promise<Master> {
  const logger = ports.logger.child({ master: config.name });
  await ports.disk.makeDirectory(config.data);
  const { disk, openStore } = ports;
  const projections = await ProjectionsStore.open({ disk, openStore, data: config.data });
  const copySets = new CopySetIndex();
  const store: CachedStore = new CachedStore(projections, {
    timers: ports.timers,
    onWrite: (batch) => {
      copySets.note(batch);
      digests.note(batch);
      names.note(batch);
      packs.note(batch);
    },
  });
  const digests = new NodeDigests(store);
  const packs = new PackIndex(store);
  const pause = () => ports.timers.sleep(0);
  const names = new NameIndex({ store, logger, pause });
  names.refill();
  copySets.readFrom(store);
  const hashes = new StateHashes();
  const replacing = {
    begin: () => projections.replace(),
    forget: () => {
      store.forget();
      copySets.forget();
      digests.forget();
      packs.forget();
      hashes.forget();
      names.refill();
    },
  };
  const stateMachine = new ProjectionsStateMachine({
    store,
    logger,
    replacing,
    hashes,
    formats: projections,
    pause,
    projections: allProjections,
  });
  try {
    return await startMaster(
      config,
      { ...ports, logger },
      { store, copySets, digests, packs, hashes, names, stateMachine },
    );
  } catch (error) {
    await names.stop();
    await store.close();
    throw error;
  }
}

async function startMaster(
  config: MasterConfig,
  ports: MasterPorts,
  state: Pick<Core, "store" | "copySets" | "digests" | "packs" | "hashes" | "names" | "stateMachine">,
): Promise<Master> {
  const { store, stateMachine } = state;
  const raft = await openRaftNode(raftConfigOf(config), ports, stateMachine);
  const parts = assemble({ config, ports, ...state, raft });
  let listener: Listener;
  try {
    listener = await ports.network.listen(config.listen, [...raft.services, ...parts.services]);
  } catch (error) {
    await raft.stop();
    throw error;
  }
  const unsubscribe = followLeadership(raft, parts);
  await parts.guard.start();
  raft.start();
  parts.history.start();
  parts.auditor.start();
  parts.clocks.start();
  let stopping: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    unsubscribe();
    parts.controllers.stop();
    parts.fleet.endLeadership();
    parts.feed.close();
    parts.guard.stop();
    await parts.history.stop();
    await parts.auditor.stop();
    await parts.clocks.stop();
    await raft.stop();
    await listener.close(stopGraceMs);
    await parts.controllers.settled();
    await state.names.stop();
    state.packs.forget();
    await store.close();
  };
  return {
    address: listener.address,
    raft,
    foldedState: () => stateMachine.foldedState(),
    onApplied: (listener) => stateMachine.onApplied(listener),
    setAddresses: (peers) => {
      raft.setAddresses(raftConfigOf({ ...config, peers }).peers);
      parts.fleet.onMastersChanged();
    },
    readiness: () => readinessOf(raft, store, parts),
    stop: () => (stopping ??= stop()),
  };
}

/** When the master stops, running calls may take this long. */
const stopGraceMs = 500;

function raftConfigOf(config: MasterConfig): Parameters<typeof openRaftNode>[0] {
  type RaftConfig = Parameters<typeof openRaftNode>[0];
  return {
    clusterId: config.clusterId,
    // Raft has its own type for ids; the settings were checked.
    id: config.id as RaftConfig["id"],
    peers: config.peers as RaftConfig["peers"],
    isFounded: config.isFounded ?? false,
    directory: `${config.data}/raft`,
    ...(config.raft === undefined ? {} : { settings: config.raft }),
  };
}

/** Starts and stops the work that only the leader does. */
function followLeadership(
  raft: RaftNode,
  { controllers, fleet, observer, machines, health, logger }: Parts,
): () => void {
  let isLeading = false;
  return raft.subscribe((event) => {
    if (event.kind === "diskFailed") {
      health.diskFailure = event.message;
      logger.error("master.disk_failed", { message: event.message });
    }
    if (event.kind === "membershipChanged") fleet.onMastersChanged();
    if (event.kind === "readyToLead") {
      logger.info("master.leading", { term: event.term });
      isLeading = true;
      observer.restart();
      machines.restart();
      controllers.start();
    }
    if (event.kind === "roleChanged" && event.role !== "leader" && isLeading) {
      logger.info("master.not_leading", { term: event.term, role: event.role });
      isLeading = false;
      controllers.stop();
      fleet.endLeadership();
    }
  });
}
