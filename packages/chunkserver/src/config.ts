import type { ReporterIntervals } from "./heartbeat/reporter.ts";
import type { ReplicateLimits } from "./replicate/replicator.ts";
import type { ScrubPolicy } from "./scrub/plan.ts";
import type { ForwardLimits } from "./services/chunk-forwarder.ts";
import type { ChunkStoreLimits } from "./store/file-chunk-store-options.ts";

export interface ChunkserverConfig {
  /** Empty: the name it had before, or one made from its identity. */
  readonly name: string;
  /**
   * host:port to serve on. Port 0: any free one. Empty: loopback if all masters are on this machine, else all
   * interfaces.
   */
  readonly listenAddress: string;
  /** host:port that others reach it at. Empty: the one it listens on. */
  readonly advertisedAddress: string;
  /** host:port of all known masters. Empty: those in the identity file. */
  readonly masterAddresses: readonly string[];
  /** Absolute path. No other node may use this directory. */
  readonly dataDirectory: string;
  /** Absolute paths, one for each further disk. */
  readonly moreDataDirectories: readonly string[];
  /** Secret of a join token, or the cluster's join secret. Only needed for the first contact. */
  readonly joinCredential: string;
  /** The cluster's id or its beginning; the node refuses any other. Empty: it joins the first cluster that accepts it. */
  readonly expectedClusterId: string;
  /** Name of a failure domain, such as a building. */
  readonly zone: string;
  /** Name of a failure domain inside the zone. */
  readonly rack: string;
  readonly store: ChunkStoreLimits;
  /** Once the leader has said how long to keep trimmed replicas, that counts instead of `store.trashRetentionMs`. */
  readonly followsLeaderPreset?: boolean;
  readonly forward: ForwardLimits;
  readonly reporter: ReporterIntervals;
  readonly scrub: ScrubPolicy;
  readonly replicate: ReplicateLimits;
  /** Ms that calls in progress may take to finish when the process stops. */
  readonly stopGraceMs: number;
}

const secondMs = 1000;
const minuteMs = 60 * secondMs;
const dayMs = 24 * 60 * minuteMs;
const mebibyte = 1024 * 1024;

/** Limits and intervals of a node; `main.ts` changes a few of them by settings. */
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
    againAfterMs: dayMs,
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
  return { ...scrub, periodMs, againAfterMs: Math.min(scrub.againAfterMs, periodMs / 2) };
}

/**
 * How many files a node keeps open on each of its disks, if its process may open `openFilesMax`. A node takes a small
 * share, because the other nodes, the masters and the gateway's connections may be in the same process.
 */
export function keptFilesMaxFor(openFilesMax: number, diskCount: number): number {
  return Math.min(chunkserverDefaults.store.keptFilesMax, Math.floor(openFilesMax / 32 / diskCount));
}
