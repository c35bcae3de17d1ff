import { type ChunkserverConfig, chunkserverDefaults, type ChunkserverPorts } from "@holdfast/chunkserver";
import {
  createMemoryPasswordHasher,
  defaultGatewayConfig,
  type GatewayConfig,
  type GatewayPorts,
} from "@holdfast/gateway";
import { type MasterConfig, type MasterPorts, presets } from "@holdfast/master";
import { createMetrics } from "@holdfast/observability";
import type { HostPorts } from "./simulated-host.ts";
import { strictLogger } from "./strict-logger.ts";
import type { WorldShape } from "./world-shape.ts";

export const clusterId = "5".repeat(32);

/** Number of replicas per chunk, and how many must be durable before a write is acknowledged. */
export const replicaCounts = { wanted: 3, durableMin: 2 } as const;

/** The account of all simulated clients. */
export const simulatedUser = { email: "sim@example.org", password: "simulated password" } as const;

/** If several nodes die within this time, automatic repair stops. */
export const replicasVanishedWindowMs = 3_000;

/** Maximum time for which gateways accept an ended session. */
export const sessionStaleMsMax = 4_000;

const quietPorts = ({ process, network, rest }: HostPorts) => ({
  rest,
  clock: process.clock,
  timers: process.timers,
  random: process.random,
  disk: process.disk,
  network,
  logger: strictLogger(process),
  metrics: createMetrics(),
});

/** Returns the addresses of the masters. */
export const addressesOf = (shape: WorldShape): readonly string[] =>
  Array.from({ length: shape.masterCount }, (_, index) => `master-${index + 1}:7000`);

/**
 * Returns the configuration and ports of a simulated master. Its intervals are two to five times shorter than in the
 * demo preset, because waiting in virtual time also costs processor time.
 */
export function masterOf(id: number, shape: WorldShape, ports: HostPorts): [MasterConfig, MasterPorts] {
  const { demo } = presets;
  const config: MasterConfig = {
    id,
    name: `master-${id}`,
    listen: `master-${id}:7000`,
    peers: addressesOf(shape).map((address, index) => ({ id: index + 1, address })),
    data: "/data",
    clusterId,
    replication: replicaCounts.wanted,
    writeCopiesMin: replicaCounts.durableMin,
    chunkSizeBytes: shape.chunkSizeBytes,
    preset: "demo",
    // Use fewer ticks for the same timeouts. The log is short, so that masters that were offline receive snapshots.
    raft: {
      tickMs: 50,
      heartbeatTicks: 3,
      electionTicksMin: 6,
      retainedEntriesMin: 30,
      laggingEntriesMax: 60,
      retainedBytesMax: 131_072,
      compactionCheckMs: 500,
      segmentBytesMax: 65_536,
    },
    presetChanges: {
      liveness: { suspectAfterMs: 2_000, deadAfterMs: 4_000 },
      garbageIntervalMs: 500,
      ...(shape.hasParity === true && { stripeDelayMs: 200 }),
      repair: {
        ...demo.repair,
        delayMs: 1_500,
        extraGraceMs: 2_000,
        resendAfterMs: 1_500,
        giveUpAfterMs: 6_000,
        vanishedWindowMs: replicasVanishedWindowMs,
      },
    },
    diskReserveBytes: 1 << 20,
    tableScrubIntervalMsMin: shape.scrubIntervalMs ?? 4_000,
    ...(shape.joinSecret !== undefined && { joinSecret: shape.joinSecret }),
  };
  const encryptionKeys = [new Uint8Array(32).fill(7)];
  return [
    config,
    {
      ...quietPorts(ports),
      encryptionKeys,
      backup: {
        cluster: { clusterId, chunkSizeBytes: shape.chunkSizeBytes, authority: "", joinSecret: "", sealingKeys: "" },
        encrypt: (_recipient, content) => content,
      },
      openStore: (path) => ports.process.openStore(path),
      removeStore: (path) => ports.process.removeStore(path),
    },
  ];
}

/** Returns the configuration and ports of a simulated chunkserver. Its scrubber covers all chunks within a second. */
export function chunkserverOf(id: number, shape: WorldShape, ports: HostPorts): [ChunkserverConfig, ChunkserverPorts] {
  const config: ChunkserverConfig = {
    ...chunkserverDefaults,
    store: {
      ...chunkserverDefaults.store,
      spaceCheckIntervalMs: 1_000,
      // This only makes the node sweep its trash more often, because the leader announces the actual retention.
      ...(shape.isMixed === true && { trashRetentionMs: 20_000 }),
    },
    scrub: {
      ...chunkserverDefaults.scrub,
      sessionIntervalMs: shape.scrubIntervalMs ?? 2_500,
      idleMs: 500,
      bytesPerSecondMin: 64 << 20,
      saveIntervalMs: 1_000,
    },
    name: nodeNameOf(`node-${id}`, ports.process.machine.wipeCount),
    listenAddress: `node-${id}:7000`,
    advertisedAddress: `node-${id}:7000`,
    masterAddresses: addressesOf(shape),
    dataDirectory: "/data",
    moreDataDirectories: shape.hasSecondDisks === true ? ["/more"] : [],
    expectedClusterId: clusterId,
    joinCredential: shape.joinSecret ?? "",
    zone: "",
  };
  const mac = `02:00:00:00:00:0${id}`;
  const hostIdentity = () => ({ ip: `10.0.0.${id}`, mac });
  return [config, { ...quietPorts(ports), hostIdentity, onDisksChanged: ports.exit }];
}

/**
 * Returns the name of the node on a machine. After a disk replacement, the machine runs a new node, which needs a new
 * name.
 */
function nodeNameOf(machine: string, wipeCount: number): string {
  return wipeCount === 0 ? machine : `${machine}.${wipeCount}`;
}

/** The machine of a node. */
export function machineOfNode(nodeName: string): string {
  return nodeName.split(".")[0] ?? nodeName;
}

export function gatewayOf(id: number, shape: WorldShape, ports: HostPorts): [GatewayConfig, GatewayPorts] {
  const config: GatewayConfig = {
    ...defaultGatewayConfig,
    // Decompression uses the thread pool, which virtual time does not wait for.
    extractionsMax: 0,
    name: `gateway-${id}`,
    masterAddresses: addressesOf(shape),
    clusterId,
    // With the low limit, a gateway writes packs itself although the simulation's chunks are small.
    stagedBytesMax: id === 1 ? defaultGatewayConfig.stagedBytesMax : 1000,
    compactionIntervalMs: 900,
    partSizeBytes: 2 * shape.chunkSizeBytes,
    segmentBytes: 4 * shape.chunkSizeBytes,
    firstAccounts: { defaultUser: simulatedUser, imported: [] },
    sessionCache: { ...defaultGatewayConfig.sessionCache, freshMsMax: 1_500, staleMsMax: sessionStaleMsMax },
  };
  const setupLink = { publish: async () => undefined, withdraw: async () => undefined };
  // Each gateway reads at a different master. That master has its own machine here, so it can also fail on its own.
  const own = addressesOf(shape).slice(id - 1, id);
  const passwordHasher = createMemoryPasswordHasher();
  return [config, { ...quietPorts(ports), passwordHasher, setupLink, ownMasters: () => own }];
}
