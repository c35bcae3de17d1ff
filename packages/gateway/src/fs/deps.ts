import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Caller } from "./caller.ts";
import type { ChangeFeed } from "./feed/change-feed.ts";
import { CrowdedReads } from "./limits/crowded-reads.ts";
import { FairBudget } from "./limits/fair-budget.ts";
import { limitCounters, type LimitedResource } from "./limits/limit-metrics.ts";
import type { FileBytes, Masters, RequestOrigin } from "./ports.ts";
import { SharedLayouts } from "./shared-layouts.ts";

/** A file whose content has just been stored. */
export interface StoredNote {
  readonly entryId: bigint;
  readonly name: string;
}

/** A version whose content, or a preview of it, a caller has received. */
export interface ReadNote {
  readonly entryId: bigint;
  readonly versionId: bigint;
  readonly isPreview: boolean;
  readonly origin: RequestOrigin | undefined;
}

/** The services and limits that all file requests at one gateway share. */
export interface FileSystemDeps {
  readonly masters: Masters;
  readonly bytes: FileBytes;
  readonly feed: ChangeFeed;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Called after each upload, whatever its protocol. It must return quickly. */
  readonly onStored: (caller: Caller, file: StoredNote) => void;
  /** Called for each read that the audit log must record, whatever its protocol. It must return quickly. */
  readonly onRead: (caller: Caller, read: ReadNote) => void;
  /** The memory of all uploads, in bytes. */
  readonly uploadMemory: FairBudget;
  /**
   * Limits the number of concurrent downloads. All but short reads must hold a slot, which allows a read to fetch one
   * small piece at a time.
   */
  readonly downloadSlots: FairBudget;
  /** Slows down clients that have a very large number of concurrent downloads. */
  readonly crowdedReads: CrowdedReads;
  /**
   * The memory budget for reading ahead, in bytes. If no memory is available, a download continues without reading
   * ahead instead of waiting.
   */
  readonly readAheadMemory: FairBudget;
  readonly layouts: SharedLayouts;
  /** The memory of one download at full speed. */
  readonly downloadHeldBytesMax: number;
  /** Files up to this size are staged, if the masters accept them. */
  readonly stagedBytesMax: number;
  /** Largest size of a part of an upload; a multiple of the chunk size. */
  readonly partSizeBytes: number;
  /**
   * A file that is larger than this is stored in parts of this size, because a chunk grant expires within minutes,
   * whereas a large upload can take hours. The value is a multiple of the chunk size.
   */
  readonly segmentBytes: number;
}

type Sizes = "downloadHeldBytesMax" | "stagedBytesMax" | "partSizeBytes" | "segmentBytes";
type Budgets = "uploadsHeldBytesMax" | "downloadSlotsMax" | "downloadsHeldBytesMax";
/** The limits of `GatewayConfig` that apply to files. */
type FileLimits = Readonly<Record<Sizes | Budgets | "transfersWaitingMax" | "transferWaitMsMax", number>>;

interface BudgetPorts extends Pick<FileSystemDeps, "clock" | "timers"> {
  readonly metrics: Metrics;
  /** While this returns true, the budget grants less; see `FairBudgetDeps.isRestricted`. */
  readonly isShortOfMemory?: (() => boolean) | undefined;
}

interface FileSystemPorts
  extends
    BudgetPorts,
    Pick<FileSystemDeps, "masters" | "bytes" | "feed" | "random" | "logger" | "onStored" | "onRead"> {
  /** Returns how long the event loop has been busy. */
  readonly busyMs?: () => number;
}

/** Creates the budgets and caches that file requests share. */
export function createFileSystemDeps(limits: FileLimits, ports: FileSystemPorts): FileSystemDeps {
  const { masters, bytes, feed, clock, timers, random, logger, metrics, onStored, onRead, busyMs = () => 0 } = ports;
  const { stagedBytesMax, partSizeBytes, segmentBytes, downloadHeldBytesMax } = limits;
  return {
    onStored,
    onRead,
    masters,
    bytes,
    feed,
    clock,
    timers,
    random,
    logger,
    stagedBytesMax,
    partSizeBytes,
    segmentBytes,
    downloadHeldBytesMax,
    uploadMemory: createBudget(limits, ports, "upload_memory", limits.uploadsHeldBytesMax),
    downloadSlots: createBudget(limits, { clock, timers, metrics }, "download_slots", limits.downloadSlotsMax),
    readAheadMemory: createBudget(limits, ports, "read_ahead_memory", limits.downloadsHeldBytesMax),
    crowdedReads: new CrowdedReads({ clock, timers, busyMs }),
    layouts: new SharedLayouts(),
  };
}

/** Creates the budget for one resource, whose `capacity` is in bytes or slots. */
export function createBudget(
  { transfersWaitingMax: waitingMax, transferWaitMsMax: waitMsMax }: FileLimits,
  { clock, timers, metrics, isShortOfMemory: isRestricted }: BudgetPorts,
  resource: LimitedResource,
  capacity: number,
): FairBudget {
  const counters = limitCounters(metrics, resource);
  return new FairBudget({ waitingMax, waitMsMax, capacity }, { clock, timers, counters, isRestricted });
}
