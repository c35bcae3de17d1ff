import type { Logger } from "@holdfast/observability";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { ChangeFeed } from "./change-feed.ts";
import type { CrowdedReads } from "./crowded-reads.ts";
import type { FairBudget } from "./fair-budget.ts";
import type { Caller } from "./caller.ts";
import type { FileBytes, Masters } from "./ports.ts";
import type { SharedLayouts } from "./shared-layouts.ts";

/** A file that has just been given content. */
export interface StoredNote {
  readonly entryId: bigint;
  readonly name: string;
}

/** What all requests for files at one gateway share. */
export interface FileSystemDeps {
  readonly masters: Masters;
  readonly bytes: FileBytes;
  readonly feed: ChangeFeed;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Called after each upload, by whichever protocol. It must be quick. */
  readonly onStored: (caller: Caller, file: StoredNote) => void;
  /** The memory of all uploads, in bytes. */
  readonly uploadMemory: FairBudget;
  /** Every read of more than a short range needs a slot, which entitles it to one small piece at a time. */
  readonly downloadSlots: FairBudget;
  readonly crowdedReads: CrowdedReads;
  /** The memory for reading ahead, in bytes. Nothing waits for it. */
  readonly readAheadMemory: FairBudget;
  readonly layouts: SharedLayouts;
  /** The memory of one download at full speed. */
  readonly downloadHeldBytesMax: number;
  /** Files up to this size are stored in their event instead of in chunks. */
  readonly inlineBytesMax: number;
  /** Largest size of a part of an upload; a multiple of the chunk size. */
  readonly partSizeBytes: number;
  /**
   * Longer files are stored as an upload in parts, because chunk grants expire after minutes and a long upload can take
   * hours. A multiple of the chunk size.
   */
  readonly segmentBytes: number;
}
