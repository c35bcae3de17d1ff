import { HoldfastError, isHoldfastError, isOnLoopback, joinAddress, splitAddress, toHex } from "@holdfast/base";
import type { Gauge, Metrics } from "@holdfast/observability";
import {
  ChunkControlService,
  ChunkDataService,
  ChunkFileService,
  ChunkRecoveryService,
  ChunkScrubService,
} from "@holdfast/proto/chunk/v1/chunk";
import { ChunkParityService } from "@holdfast/proto/chunk/v1/stripe";
import { serve, type Listener } from "@holdfast/rpc";
import { AgreedRest, neverRests, type RestState } from "@holdfast/runtime";
import type { ChunkserverConfig } from "./config.ts";
import { DiskWatch } from "./disks/disk-watch.ts";
import { failHungWrites } from "./disks/hung-writes.ts";
import { findNodeDisks, type NodeDisks } from "./disks/node-disks.ts";
import { Drills } from "./drills/drills.ts";
import { DeltaLog } from "./heartbeat/delta-log.ts";
import type { ReportSender } from "./heartbeat/report.ts";
import { Reporter } from "./heartbeat/reporter.ts";
import { DataDirectories } from "./identity/data-directories.ts";
import { openHighestTerm, type HighestTerm } from "./identity/highest-term.ts";
import { openNodeIdentity, repairNodeIdentity, type NodeInfo, type NodeIdentity } from "./identity/node-identity.ts";
import { LatencyMeter } from "./measure/latency-meter.ts";
import { MeasuredStore } from "./measure/measured-store.ts";
import type { ChunkserverPorts } from "./ports.ts";
import { BackgroundReads } from "./replicate/background-reads.ts";
import { createBadSourceReporter } from "./replicate/bad-source-reporter.ts";
import { CopyThrottle } from "./replicate/copy-throttle.ts";
import { Replicator, type ReplicatorOptions } from "./replicate/replicator.ts";
import { SourceReader } from "./replicate/source-reader.ts";
import { StripeWorker } from "./replicate/stripe-worker.ts";
import { RecentWrites } from "./scrub/recent-writes.ts";
import { Scrubber } from "./scrub/scrubber.ts";
import { createChunkControlService } from "./services/chunk-control-service.ts";
import { createChunkDataService } from "./services/chunk-data-service.ts";
import { createChunkFileService } from "./services/chunk-file-service.ts";
import { createChunkParityService } from "./services/chunk-parity-service.ts";
import { createChunkRecoveryService } from "./services/chunk-recovery-service.ts";
import { createChunkScrubService } from "./services/chunk-scrub-service.ts";
import type { ChunkStore, StoreStatus } from "./store/chunk-store.ts";
import type { FileChunkStoreOptions } from "./store/file-chunk-store-options.ts";
import { openFileChunkStore } from "./store/file-chunk-store.ts";
import { openMultiDiskStore } from "./store/multi-disk/open-multi-disk-store.ts";

export interface Chunkserver {
  readonly address: string;
  /** The node's identity; it changes when the node joins. */
  node(): NodeInfo;
  /**
   * The node is ready once a leader has accepted it, unless all its disks have failed. A full node is still ready,
   * because it can serve reads.
   */
  readiness(): { readonly isReady: boolean; readonly reason?: string };
  status(): StoreStatus;
  /** Refuses new calls, ends those in progress, and waits until their data is on disk. Idempotent. */
  stop(): Promise<void>;
}

/** The ports as the parts of a node see them. A node rests only while its machine and the masters do. */
type NodePorts = Omit<ChunkserverPorts, "rest"> & { readonly rest: RestState };

/**
 * Starts a chunkserver. If a step fails, the steps before it are undone. Errors: wrongCluster, precondition
 * (directory in use, disks not mounted, port taken, identity missing), diskFailed.
 */
export async function buildChunkserver(config: ChunkserverConfig, realPorts: ChunkserverPorts): Promise<Chunkserver> {
  // Shutdown steps run in the reverse of the order in which they were registered.
  await using cleanup = new AsyncDisposableStack();
  const { drills, ports } = wrapPorts(config, realPorts, cleanup);
  const claimed = await claimDirectories(config, ports, cleanup);
  const { disks, directories, identity } = claimed;
  const node = (): NodeInfo => identity.info;
  const masterAddresses = mastersOf(config, identity);
  await ports.enrol?.({ nodeUuid: node().nodeUuid, masterAddresses });
  const deltas = new DeltaLog();
  const writes = new RecentWrites(ports.clock, deltas);
  let leaderTrashRetentionMs: number | undefined;
  const store = await openStore(config, ports, {
    disks,
    cleanup,
    listener: writes,
    clusterId: () => node().clusterId,
    isSwapped: (path) => disks.isSwapped(path, node().nodeUuid),
    hasCurrentFormat: () => identity.hasCurrentFormat,
    leaderTrashRetentionMs: () => leaderTrashRetentionMs,
  });
  const meter = new LatencyMeter(ports.clock);
  meter.onRequest(() => realPorts.rest?.keepAwake());
  const background = new MeasuredStore(store, { ...ports, meter, isTimed: false });
  const throttle = new CopyThrottle({ ...ports, meter, store, policy: config.replicate.throttle });
  throttle.start();
  cleanup.defer(() => throttle.stop());

  const address = listenAddressOf(config, masterAddresses());
  const { sourceReadsMax: readsMax, bytesPerSecondMax } = config.replicate;
  const copying = { ...ports, store: background, throttle };
  const backgroundReads = new BackgroundReads({ ...copying, readsMax, bytesPerSecondMax });
  const scrubber = new Scrubber({ ...ports, directories, store: background, policy: config.scrub });
  const served = { store: new MeasuredStore(store, { ...ports, meter }), meter, node, address, backgroundReads };
  const leaderAddress = (): string | undefined => reporter.leaderAddress;
  const { stripes, replicator } = createFetchers(config, { ...copying, node, leaderAddress, listener: deltas });
  const listener = await listen(config, ports, { ...served, scrubber, writes, stripes, reporter: () => reporter });
  cleanup.defer(() => listener.close(config.stopGraceMs));
  cleanup.defer(() => replicator.stop());
  const reporter: Reporter = new Reporter({
    scrubber,
    ...ports,
    masterAddresses,
    store,
    ...claimed,
    replicator,
    deltas,
    drills,
    meter,
    sender: senderOf(config, ports, { listener, identity }),
    intervals: config.reporter,
    onTrashRetention: (retentionMs) => (leaderTrashRetentionMs = retentionMs),
  });
  drills.attach(store, { masterAddresses, nodeUuid: node().nodeUuid });
  reporter.start();
  cleanup.defer(() => reporter.stop());
  scrubber.start();
  cleanup.defer(() => scrubber.stop());
  writes.onAdded(() => scrubber.wake());
  ports.metrics.beforeRender(createStatusMetrics(ports.metrics, store));
  // An active drill could block the other cleanup steps, so it must be stopped first. The steps run in reverse order of
  // registration.
  cleanup.defer(async () => drills.stop());

  const { chunkCount, usedBytes } = store.status();
  ports.logger.info("chunkserver.started", { address: listener.address, chunkCount, usedBytes });
  const running = cleanup.move();
  return {
    address: listener.address,
    node,
    status: () => store.status(),
    readiness: () => readinessOf(reporter, store),
    stop: () => running.disposeAsync(),
  };
}

/** Returns the ports that the node uses. They follow its drills, and fail the writes to a disk that hangs. */
function wrapPorts(config: ChunkserverConfig, realPorts: ChunkserverPorts, cleanup: AsyncDisposableStack) {
  const dataDirectories = dataDirectoriesOf(config);
  const watched = failHungWrites(realPorts.disk, realPorts.timers, dataDirectories);
  cleanup.defer(watched.stop);
  const drills = new Drills({ ...realPorts, disk: watched.disk, dataDirectories });
  const rest = cleanup.use(new AgreedRest(realPorts.clock, realPorts.rest ?? neverRests));
  return { drills, ports: { ...realPorts, disk: drills.disk, network: drills.network, rest } };
}

/** Creates the parts that read from other nodes in order to store replicas and parity. They share one rate limit. */
function createFetchers(
  { replicate: limits }: ChunkserverConfig,
  deps: NodePorts &
    Pick<ReplicatorOptions, "store" | "throttle" | "listener"> & {
      readonly node: () => NodeInfo;
      readonly leaderAddress: () => string | undefined;
    },
): { readonly stripes: StripeWorker; readonly replicator: Replicator } {
  const onBadSource = createBadSourceReporter({ ...deps, nodeId: () => deps.node().nodeId });
  const shared = { ...deps, limits, onBadSource, sources: new SourceReader({ ...deps, limits }) };
  const stripes = new StripeWorker(shared);
  return { stripes, replicator: new Replicator({ ...shared, stripes }) };
}

/** Opens the store on the usable disks, and watches the disks as soon as one of them does not work. */
async function openStore(
  config: ChunkserverConfig,
  ports: NodePorts,
  deps: Required<
    Pick<FileChunkStoreOptions, "listener" | "clusterId" | "isSwapped" | "hasCurrentFormat" | "leaderTrashRetentionMs">
  > & { readonly disks: NodeDisks; readonly cleanup: AsyncDisposableStack },
): Promise<ChunkStore> {
  const { capacityBytesMax, spaceCheckIntervalMs } = config.store;
  const diskCount = dataDirectoriesOf(config).length;
  const share = capacityBytesMax === undefined ? undefined : Math.floor(capacityBytesMax / diskCount);
  const limits = { ...config.store, capacityBytesMax: share };
  const { leaderTrashRetentionMs, disks, cleanup, ...rest } = deps;
  const retention = config.followsLeaderPreset === true ? { leaderTrashRetentionMs } : {};
  const watch = cleanup.use(new DiskWatch(disks, { ...ports, intervalMs: spaceCheckIntervalMs }));
  const options = { ...ports, ...rest, ...retention, limits, onFailed: () => watch.start() };
  // A node with a single disk uses the plain store, because there is no other disk to copy its chunks to if that disk
  // fails.
  const store =
    diskCount === 1 && disks.unusable.length === 0
      ? await openFileChunkStore({ ...options, dataDirectory: config.dataDirectory })
      : await openMultiDiskStore({ ...options, dataDirectories: disks.usablePaths, unusable: disks.unusable });
  cleanup.defer(() => store.close());
  if (store.status().disks.some(({ state }) => state === "failed")) watch.start();
  return store;
}

function dataDirectoriesOf(config: ChunkserverConfig): readonly string[] {
  return [config.dataDirectory, ...config.moreDataDirectories];
}

/** Locks the usable data directories and reads the node's identity. */
async function claimDirectories(
  config: ChunkserverConfig,
  ports: NodePorts,
  cleanup: AsyncDisposableStack,
): Promise<{
  readonly disks: NodeDisks;
  readonly directories: DataDirectories;
  readonly identity: NodeIdentity;
  readonly term: HighestTerm;
}> {
  const { disk, random } = ports;
  const disks = await findNodeDisks(ports, dataDirectoriesOf(config));
  for (const { path } of disks.unusable) ports.logger.error("chunkserver.disk_absent", { directory: path });
  const directories = new DataDirectories(disk, disks.usablePaths);
  for (const directory of directories.paths) {
    try {
      await disk.makeDirectory(directory);
      if (await repairNodeIdentity(directories, directory))
        ports.logger.warn("chunkserver.identity_repaired", { directory });
      await directories.assertOwn(directory);
      const lock = await disk.lockDirectory(directory);
      cleanup.defer(() => lock.release());
    } catch (error) {
      // A node with several disks starts without a dead disk. The failure is logged later, when the store is opened.
      if (directories.paths.length === 1 || !isHoldfastError(error, "diskFailed", "notFound")) throw error;
    }
  }
  const identity = await openNodeIdentity({ directories, random, expectedClusterId: config.expectedClusterId });
  await disks.remember();
  return { disks, directories, identity, term: await openHighestTerm(directories) };
}

/** Collects the information about this process that is included in every heartbeat. */
function senderOf(
  config: ChunkserverConfig,
  ports: NodePorts,
  { listener, identity }: { readonly listener: Listener; readonly identity: NodeIdentity },
): ReportSender {
  const host = ports.hostIdentity();
  const name = [config.name, identity.name].find((each) => each !== "");
  return {
    ...host,
    incarnation: toHex(ports.random.bytes(16)),
    name: name ?? `node-${identity.info.nodeUuid.slice(0, 8)}`,
    address: config.advertisedAddress === "" ? reachableAddress(listener.address, host.ip) : config.advertisedAddress,
    zone: config.zone,
    rack: config.rack,
    joinCredential: config.joinCredential,
  };
}

/** Creates the metrics of the store. Call the returned function to update them. */
function createStatusMetrics(metrics: Metrics, store: ChunkStore): () => void {
  const gauge = (name: string, help: string): Gauge => metrics.gauge({ name: `holdfast_chunkserver_${name}`, help });
  const chunkCount = gauge("chunks", "Replicas in the inventory.");
  const usedBytes = gauge("used_bytes", "Bytes of chunk data.");
  const waitingBytes = gauge("waiting_bytes", "Bytes of deleted replicas that are still in the trash.");
  const freeBytes = gauge("free_bytes", "Bytes free for chunk data.");
  const isDiskOk = gauge("disk_ok", "1 while the disk takes new chunks, 0 when it is full or failed.");
  return () => {
    const status = store.status();
    chunkCount.set(status.chunkCount);
    usedBytes.set(status.usedBytes);
    waitingBytes.set(status.waitingBytes);
    freeBytes.set(status.freeBytes);
    isDiskOk.set(status.diskState === "ok" ? 1 : 0);
  };
}

function listen(
  config: ChunkserverConfig,
  ports: NodePorts,
  deps: {
    readonly store: ChunkStore;
    readonly node: () => NodeInfo;
    readonly meter: LatencyMeter;
    readonly address: string;
    readonly backgroundReads: BackgroundReads;
    readonly scrubber: Scrubber;
    readonly writes: RecentWrites;
    readonly stripes: StripeWorker;
    readonly reporter: () => Reporter;
  },
): Promise<Listener> {
  const data = createChunkDataService({ ...ports, ...deps, forwardLimits: config.forward });
  return ports.network.listen(deps.address, [
    serve(ChunkDataService, data),
    serve(ChunkControlService, createChunkControlService(deps)),
    serve(ChunkFileService, createChunkFileService({ ...deps, metrics: ports.metrics })),
    serve(ChunkScrubService, createChunkScrubService({ ...deps, clock: ports.clock })),
    serve(ChunkRecoveryService, createChunkRecoveryService({ ...deps, timers: ports.timers })),
    serve(ChunkParityService, createChunkParityService(deps)),
  ]);
}

/**
 * Replaces a wildcard address with the machine's own IP address, because other processes cannot connect to a wildcard.
 */
function reachableAddress(listenedAddress: string, ip: string): string {
  const { host, port } = splitAddress(listenedAddress);
  if (host !== "0.0.0.0" && host !== "::") return listenedAddress;
  return joinAddress(ip, port);
}

/**
 * Returns the configured listen address. The default is loopback if all masters use loopback, and all interfaces
 * otherwise.
 */
function listenAddressOf(config: ChunkserverConfig, masterAddresses: readonly string[]): string {
  if (config.listenAddress !== "") return config.listenAddress;
  return isOnLoopback({ masterAddresses }) ? "127.0.0.1:0" : "0.0.0.0:0";
}

/**
 * Returns a function that lists the masters' addresses. It returns the configured and stored addresses until a leader
 * announces the current list.
 */
function mastersOf(config: ChunkserverConfig, identity: NodeIdentity): () => readonly string[] {
  const remembered = identity.masterAddresses;
  const atStart = [...new Set([...config.masterAddresses, ...remembered])];
  if (atStart.length > 0) return () => (identity.masterAddresses === remembered ? atStart : identity.masterAddresses);
  throw new HoldfastError(
    "precondition",
    `${config.dataDirectory} has not joined a cluster yet, so the masters are not known. Start it once with a join token.`,
  );
}

function readinessOf(reporter: Reporter, store: ChunkStore): { readonly isReady: boolean; readonly reason?: string } {
  if (store.status().diskState === "failed") return { isReady: false, reason: "the disk failed" };
  return reporter.isWelcome ? { isReady: true } : { isReady: false, reason: "no leading master knows this node yet" };
}
