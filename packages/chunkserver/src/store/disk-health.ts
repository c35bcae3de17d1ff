import { fitsInReserve, HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  alignedInterval,
  type Clock,
  type Disk,
  type DiskSpace,
  type RestState,
  type Timer,
  type Timers,
} from "@holdfast/runtime";
import type { DiskState, NewChunk } from "./chunk-store.ts";
import type { ChunkTrash } from "./chunk-trash.ts";
import { isLowOnSpace, reserveBytesOf, trashExcessBytes } from "./disk-room.ts";

/** New chunks are refused above this share of the configured capacity. */
const fullShare = 0.95;
/**
 * Writes that are already in progress may use this fraction of the disk's reserve, because several nodes on the same
 * disk may have accepted writes at the same moment.
 */
const reserveShareForWrites = 0.25;
/**
 * The assumed maximum number of other nodes on the same disk. Chunks are spread evenly, so each of them writes about as
 * much as this node.
 */
const othersOnDiskMax = 8;

export interface DiskHealthOptions {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly rest?: RestState | undefined;
  readonly logger: Logger;
  readonly dataDirectory: string;
  /** The configured limit for chunk files, or undefined if only the file system limits them. */
  readonly capacityBytesMax: number | undefined;
  readonly spaceCheckIntervalMs: number;
  /** Current size of all chunk files. */
  readonly usedBytes: () => number;
  readonly trash: Pick<ChunkTrash, "freeSpace" | "waitingBytes">;
  /** Called once, when the disk fails. */
  readonly onFailed?: () => void;
}

/**
 * Tracks the free space and the state of one disk. It asks the file system for the free space, because other processes
 * may use the same disk. After an I/O error, the state remains "failed" until the process exits.
 */
export class DiskHealth {
  readonly #options: DiskHealthOptions;
  #timer: Timer | undefined;
  #space: DiskSpace = { totalBytes: 0, freeBytes: 0, fileSystemId: "" };
  /** Size of all chunk files when the free space was last read. */
  #usedAtCheckBytes = 0;
  #spaceCheck: Promise<void> | undefined;
  /** Sum of all admitted writes that have not ended. */
  #reservedBytes = 0;
  /** The part of `#reservedBytes` that is being written at this moment. */
  #writingBytes = 0;
  #hasFailed = false;
  #hasRunOutOfSpace = false;

  constructor(options: DiskHealthOptions) {
    this.#options = options;
  }

  /** Reads the free space now and then at every interval. Errors from `Disk.space` are passed on. */
  async start(): Promise<void> {
    await this.#checkSpace();
    this.#timer = alignedInterval(
      this.#options,
      this.#options.spaceCheckIntervalMs,
      () => void this.#checkSpaceInBackground(),
    );
  }

  stop(): void {
    this.#timer?.cancel();
  }

  get state(): DiskState {
    if (this.#hasFailed) return "failed";
    return this.#hasRunOutOfSpace || this.#missingBytes(1) > 0 ? "full" : "ok";
  }

  /** Whether the file system or the configured capacity has little space left. The trash counts as free space. */
  get isLowOnSpace(): boolean {
    const { capacityBytesMax, usedBytes, trash } = this.#options;
    if (isLowOnSpace({ ...this.#space, freeBytes: this.#freeOnDiskBytes() + trash.waitingBytes })) return true;
    if (capacityBytesMax === undefined) return false;
    return isLowOnSpace({ totalBytes: capacityBytesMax, freeBytes: capacityBytesMax - usedBytes() });
  }

  /** See `DiskSpace`. */
  get fileSystemId(): string {
    return this.#space.fileSystemId;
  }

  /**
   * The size of the whole file system, or 0 if the configured capacity limits the node more than the file system does.
   */
  get sizeBytes(): number {
    if (this.capacityBytes === this.#options.capacityBytesMax) return 0;
    return this.#space.totalBytes - (this.#space.withheldBytes ?? 0);
  }

  /** Bytes that chunk files use, could still use, or occupy in the trash. */
  get capacityBytes(): number {
    const { usedBytes, trash, capacityBytesMax } = this.#options;
    return Math.min(usedBytes() + trash.waitingBytes + this.#freeOnDiskBytes(), capacityBytesMax ?? Infinity);
  }

  /** Free bytes for new chunks, without those reserved for writes in progress. */
  get freeBytes(): number {
    const ownBytes = (this.#options.capacityBytesMax ?? Infinity) - this.#options.usedBytes();
    return Math.max(0, Math.min(this.#freeOnDiskBytes(), ownBytes) - this.#reservedBytes);
  }

  /**
   * Whether the free space must be measured again before a write is admitted. This is the case if the nodes that share
   * the disk could have filled it since the last measurement.
   */
  isTight(lengthBytes: number): boolean {
    const wantedBytes = this.#reservedBytes + lengthBytes;
    const byOthersBytes = othersOnDiskMax * (this.#writtenSinceCheckBytes() + wantedBytes);
    const leftBytes = this.#freeOnDiskBytes() - wantedBytes - byOthersBytes;
    return this.#hasRunOutOfSpace || leftBytes < 2 * reserveBytesOf(this.#space);
  }

  /**
   * Reads the free space and deletes files from the trash if the write needs more. Errors from `Disk.space` are passed
   * on.
   */
  async makeRoom(lengthBytes: number): Promise<void> {
    await this.#checkSpace();
    const missingBytes = this.#missingBytes(lengthBytes);
    if (missingBytes > 0 && (await this.#options.trash.freeSpace(missingBytes)) > 0) await this.#checkSpace();
  }

  /** Reserves space for a write. Returns a function that releases it (idempotent). Errors: diskFailed, noSpace. */
  reserve({ lengthBytes, reserveReplicaCount: replicaCount = 0 }: NewChunk): () => void {
    this.assertWorking();
    const fits = !this.#hasRunOutOfSpace && this.#missingBytes(lengthBytes) === 0;
    const mayUseReserve = replicaCount > 0 && fitsInReserve({ lengthBytes, replicaCount }, this.freeBytes);
    if (!fits && !mayUseReserve) throw diskFull();
    this.#reservedBytes += lengthBytes;
    let isHeld = true;
    return () => {
      if (isHeld) this.#reservedBytes -= lengthBytes;
      isHeld = false;
    };
  }

  /**
   * Writes one part of a chunk that `reserve` has accepted. Throws `noSpace` if other processes have filled the disk in
   * the meantime. Errors from `write` are passed on.
   */
  async runWrite(
    { reserveReplicaCount = 0 }: NewChunk,
    lengthBytes: number,
    write: () => Promise<void>,
  ): Promise<void> {
    if (reserveReplicaCount === 0 && this.isTight(0)) {
      await this.#checkSpace();
      // The measured free space excludes writes in flight. Assume that the other nodes on this disk have as much data
      // in flight as this node.
      const leftBytes = this.#freeOnDiskBytes() - 2 * this.#writingBytes - lengthBytes;
      if (leftBytes < (1 - reserveShareForWrites) * reserveBytesOf(this.#space)) throw diskFull();
    }
    this.#writingBytes += lengthBytes;
    try {
      await write();
    } finally {
      this.#writingBytes -= lengthBytes;
    }
  }

  /** Call this after moving a replica to the trash. If space is low, it starts emptying the trash immediately. */
  noteTrashed(): void {
    if (isLowOnSpace({ ...this.#space, freeBytes: this.#freeOnDiskBytes() })) void this.#checkSpaceInBackground();
  }

  /** Throws `diskFailed` if the disk has had an I/O error or a failed sync. */
  assertWorking(): void {
    if (!this.#hasFailed) return;
    throw new HoldfastError("diskFailed", "This node's disk has failed and accepts no new chunks. Use another node.");
  }

  /** Updates the disk's state after a failed operation and returns the error for the caller to throw. */
  noteFailure(error: unknown, step: "read" | "write" | "sync"): unknown {
    // A folder must be opened to be synced. If it is gone or no file descriptor was free, the sync never reached the disk.
    if (isHoldfastError(error, "tooBusy", "notFound")) return error;
    if (isHoldfastError(error, "noSpace")) {
      this.#hasRunOutOfSpace = true;
      this.#options.logger.warn("chunkserver.disk_full", { step });
    } else if (step === "sync" || isHoldfastError(error, "diskFailed")) {
      if (this.#hasFailed) return error;
      this.#hasFailed = true;
      const { logger, dataDirectory, onFailed } = this.#options;
      logger.error("chunkserver.disk_failed", { directory: dataDirectory, step, reason: String(error) });
      onFailed?.();
    }
    return error;
  }

  /** Measures the free space. Concurrent calls share one measurement. Errors from `Disk.space` are passed on. */
  #checkSpace(): Promise<void> {
    this.#spaceCheck ??= this.#checkOnce().finally(() => (this.#spaceCheck = undefined));
    return this.#spaceCheck;
  }

  async #checkOnce(): Promise<void> {
    await this.#readSpace();
    const excessBytes = trashExcessBytes(this.#space);
    if (excessBytes > 0 && (await this.#options.trash.freeSpace(excessBytes)) > 0) await this.#readSpace();
    this.#hasRunOutOfSpace &&= this.#missingBytes(1) > 0;
  }

  async #readSpace(): Promise<void> {
    const { disk, dataDirectory, usedBytes } = this.#options;
    this.#space = await disk.space(dataDirectory);
    this.#usedAtCheckBytes = usedBytes();
  }

  async #checkSpaceInBackground(): Promise<void> {
    try {
      await this.#checkSpace();
    } catch (error) {
      this.#options.logger.warn("chunkserver.space_check_failed", { reason: String(error) });
    }
  }

  #freeOnDiskBytes(): number {
    return Math.max(0, this.#space.freeBytes - this.#writtenSinceCheckBytes());
  }

  #writtenSinceCheckBytes(): number {
    return Math.max(0, this.#options.usedBytes() - this.#usedAtCheckBytes);
  }

  /**
   * Returns how many more bytes a write would need to fit within both the configured capacity and the file system, or 0
   * if it fits.
   */
  #missingBytes(lengthBytes: number): number {
    const { capacityBytesMax, usedBytes } = this.#options;
    const wantedBytes = this.#reservedBytes + lengthBytes;
    const overCapacityBytes =
      capacityBytesMax === undefined ? 0 : usedBytes() + wantedBytes - fullShare * capacityBytesMax;
    return Math.max(0, overCapacityBytes, wantedBytes + reserveBytesOf(this.#space) - this.#freeOnDiskBytes());
  }
}

function diskFull(): HoldfastError {
  return new HoldfastError("noSpace", "This node's disk is full; nothing was written. Use another node.");
}
