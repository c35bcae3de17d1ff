import { dayMs, mebibyte, minuteMs, secondMs } from "@holdfast/base";
import type { ReporterIntervals } from "./heartbeat/reporter.ts";
import type { ReplicateLimits } from "./replicate/replicator.ts";
import type { ScrubPolicy } from "./scrub/plan.ts";
import type { ForwardLimits } from "./services/chunk-forwarder.ts";
import type { ChunkStoreLimits } from "./store/file-chunk-store-options.ts";

export interface ChunkserverConfig {
  /** If empty, the node keeps its previous name or derives one from its identity. */
  readonly name: string;
  /**
   * The host:port to listen on; port 0 picks a free port. If empty, the node listens on loopback when all masters are
   * on this machine, and otherwise on all interfaces.
   */
  readonly listenAddress: string;
  /** The host:port at which other processes reach this node. If empty, the listen address is used. */
  readonly advertisedAddress: string;
  /** The host:port of each known master. If empty, the addresses in the identity file are used. */
  readonly masterAddresses: readonly string[];
  /** Absolute path. No other node may use this directory. */
  readonly dataDirectory: string;
  /** The absolute path of a data directory on each additional disk. */
  readonly moreDataDirectories: readonly string[];
  /** The secret of a join token, or the cluster's join secret. It is needed only until the node has joined. */
  readonly joinCredential: string;
  /** The id of the only cluster that the node may join, or a prefix of it. If empty, any cluster is accepted. */
  readonly expectedClusterId: string;
  /** Name of a failure domain, such as a building. */
  readonly zone: string;
  /** Name of a failure domain inside the zone. */
  readonly rack: string;
  readonly store: ChunkStoreLimits;
  /** Whether the trash retention that the leader announces overrides `store.trashRetentionMs`. */
  readonly followsLeaderPreset?: boolean;
  readonly forward: ForwardLimits;
  readonly reporter: ReporterIntervals;
  readonly scrub: ScrubPolicy;
  readonly replicate: ReplicateLimits;
  /** How long calls in progress may take to finish when the process stops. */
  readonly stopGraceMs: number;
}

const openFilesShare = 1 / 32;

/** The default limits and intervals of a node. The settings in `main.ts` override some of them. */
export const chunkserverDefaults = {
  store: {
    capacityBytesMax: undefined,
    activeWritesMax: 256,
    activeReadsMax: 256,
    keptFilesMax: 256,
    bufferedBytesMax: 64 * mebibyte,
    concurrentSyncsMax: 8,
    directorySyncDelayMs: 2,
    spaceCheckIntervalMs: 5 * secondMs,
    trashRetentionMs: 10 * minuteMs,
  },
  forward: { backlogBytesMax: 4 * mebibyte, stallMs: 2 * secondMs, ackTimeoutMs: 15 * secondMs, ackDelayMs: 10 },
  reporter: {
    reportIntervalMs: secondMs,
    changeDelayMs: 100,
    welcomeTimeoutMs: 3 * secondMs,
    retryPauses: { minMs: 100, maxMs: 2 * secondMs },
    refusedDelayMs: 10 * secondMs,
  },
  scrub: {
    periodMs: 7 * dayMs,
    bytesPerSecondMin: mebibyte,
    foregroundCountMax: 4,
    idleMs: secondMs,
    sessionIntervalMs: dayMs,
    saveIntervalMs: 30 * secondMs,
  },
  replicate: {
    pullsMax: 2,
    waitingMax: 256,
    stallMs: 10 * secondMs,
    sourceReadsMax: 4,
    bytesPerSecondMax: 64 * mebibyte,
    throttle: { shareMin: 0.1, crowdedStreamCount: 8, crowdedShareMax: 0.25, slowdownMax: 2, readMsIgnored: 5 },
  },
  zone: "",
  rack: "",
  joinCredential: "",
  moreDataDirectories: [],
  advertisedAddress: "",
  expectedClusterId: "",
  stopGraceMs: 3 * secondMs,
} as const satisfies Partial<ChunkserverConfig>;

/** Settings for a scrubber that reads every replica once in `periodMs`. */
export function scrubPolicyFor(periodMs: number): ScrubPolicy {
  const { scrub } = chunkserverDefaults;
  return { ...scrub, periodMs, sessionIntervalMs: Math.min(scrub.sessionIntervalMs, periodMs / 2) };
}

/**
 * Returns how many files a node keeps open on each disk, given that the process may open `openFilesMax` files in total.
 * A node uses only a small share of that limit, because other nodes, the masters and the gateway may run in the same
 * process.
 */
export function keptFilesMaxFor(openFilesMax: number, diskCount: number): number {
  return Math.min(chunkserverDefaults.store.keptFilesMax, Math.floor((openFilesMax * openFilesShare) / diskCount));
}
