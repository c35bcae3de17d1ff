import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Clock, Disk, Timer, Timers } from "@holdfast/runtime";
import { parseTrashName } from "./chunk-paths.ts";

export interface ChunkTrashOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly folder: string;
  /** Time from the trim to the deletion, unless the disk needs the space earlier. Continues over restarts, and may change. */
  readonly retentionMs: () => number;
}

interface TrashedCopy {
  readonly name: string;
  readonly sizeBytes: number;
  /** Monotonic ms. */
  readonly trashedAtMs: number;
}

/** Files whose sizes are read at the same time during start. */
const statsMax = 64;
const sweepIntervalMsMax = 60_000;

/**
 * Copies that a master ordered to delete. They are kept for a while in case the order was a mistake. When the disk
 * needs space, the oldest are deleted earlier.
 */
export class ChunkTrash {
  readonly #options: ChunkTrashOptions;
  readonly #copies: TrashedCopy[] = [];
  #waitingBytes = 0;
  #timer: Timer | undefined;
  #unlinking: Promise<void> = Promise.resolve();

  constructor(options: ChunkTrashOptions) {
    this.#options = options;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Reads the trash folder. Errors: those of the disk. */
  async start(): Promise<void> {
    const { disk, folder, timers, retentionMs } = this.#options;
    const names = await disk.list(folder);
    for (let at = 0; at < names.length; at += statsMax) {
      const some = names.slice(at, at + statsMax);
      const stats = await Promise.all(some.map((name) => disk.stat(`${folder}/${name}`)));
      for (const [position, name] of some.entries()) this.add(name, stats[position]?.sizeBytes ?? 0);
    }
    this.#copies.sort((left, right) => left.trashedAtMs - right.trashedAtMs);
    this.#timer = timers.every(
      Math.min(sweepIntervalMsMax, Math.max(1000, retentionMs() / 10)),
      () => void this.sweep(),
    );
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Registers a file that was moved to the trash folder. */
  add(name: string, sizeBytes: number): void {
    const { clock } = this.#options;
    const trashedAtMs = parseTrashName(name)?.trashedAtMs;
    // The clock may have been changed since; the age is never negative.
    const ageMs = trashedAtMs === undefined ? 0 : Math.max(0, clock.wallMs() - trashedAtMs);
    this.#copies.push({ name, sizeBytes, trashedAtMs: clock.monotonicMs() - ageMs });
    this.#waitingBytes += sizeBytes;
  }

  /**
   * Deletes copies whose time is over. Never rejects: files that cannot be deleted are logged and stay until the
   * next start.
   */
  async sweep(): Promise<void> {
    const { clock, retentionMs } = this.#options;
    await this.#unlinkWhile((oldest) => oldest.trashedAtMs + retentionMs() <= clock.monotonicMs());
  }

  /** Deletes the oldest copies until `bytes` are free. Returns the size of the deleted files. Never rejects. */
  async freeSpace(bytes: number): Promise<number> {
    let givenBytes = 0;
    await this.#unlinkWhile(({ sizeBytes }) => {
      if (givenBytes >= bytes) return false;
      givenBytes += sizeBytes;
      return true;
    });
    if (givenBytes > 0) this.#options.logger.info("chunkserver.trash_given_back", { bytes: givenBytes });
    return givenBytes;
  }

  /** Calls wait for each other, so that no file is deleted twice. */
  #unlinkWhile(isWanted: (oldest: TrashedCopy) => boolean): Promise<void> {
    this.#unlinking = this.#unlinking.then(async () => {
      for (let oldest = this.#copies[0]; oldest !== undefined && isWanted(oldest); oldest = this.#copies[0]) {
        this.#copies.shift();
        await this.#unlink(oldest);
      }
    });
    return this.#unlinking;
  }

  async #unlink({ name, sizeBytes }: TrashedCopy): Promise<void> {
    const { disk, logger, folder } = this.#options;
    try {
      await disk.remove(`${folder}/${name}`);
    } catch (error) {
      if (!isHoldfastError(error, "notFound"))
        logger.warn("chunkserver.unlink_failed", { name, reason: String(error) });
    }
    this.#waitingBytes -= sizeBytes;
  }
}
