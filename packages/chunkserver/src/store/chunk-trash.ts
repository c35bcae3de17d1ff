import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { Semaphore, type Clock, type Disk, type Timer, type Timers } from "@holdfast/runtime";
import { chunkLengthFromFileSize } from "./chunk-file.ts";
import { chunkFileName, parseTrashName } from "./chunk-paths.ts";
import type { ChunkKey, HeldChunk } from "./chunk-store.ts";

export interface ChunkTrashOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly folder: string;
  /** Time from the trim to the deletion, unless the disk needs the space earlier. Continues over restarts, and may change. */
  readonly retentionMs: () => number;
}

interface TrashedReplica {
  readonly name: string;
  /** 0 once it was restored. */
  sizeBytes: number;
  /** Undefined if name or size are not those of a chunk. */
  readonly chunk: HeldChunk | undefined;
  /** Monotonic ms. */
  readonly trashedAtMs: number;
}

/** Files whose sizes are read at the same time during start. */
const statsMax = 64;
const sweepIntervalMsMax = 60_000;

/**
 * Replicas that a master told the node to delete. They are kept for a while in case the command was a mistake. When the disk
 * needs space, the oldest are deleted earlier.
 */
export class ChunkTrash {
  readonly #options: ChunkTrashOptions;
  readonly #replicas: TrashedReplica[] = [];
  /** The replicas that can be restored, by `chunkFileName`. */
  readonly #restorable = new Map<string, TrashedReplica>();
  #waitingBytes = 0;
  #timer: Timer | undefined;
  /** Held while files are deleted or restored, so that no file is removed twice. */
  readonly #lock = new Semaphore(1);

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
    this.#replicas.sort((left, right) => left.trashedAtMs - right.trashedAtMs);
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
    const { trashedAtMs, key } = parseTrashName(name) ?? {};
    // The clock may have been changed since; the age is never negative.
    const ageMs = trashedAtMs === undefined ? 0 : Math.max(0, clock.wallMs() - trashedAtMs);
    const lengthBytes = chunkLengthFromFileSize(sizeBytes);
    const chunk = key === undefined || lengthBytes === undefined ? undefined : { ...key, lengthBytes };
    const replica = { name, sizeBytes, chunk, trashedAtMs: clock.monotonicMs() - ageMs };
    this.#replicas.push(replica);
    if (chunk !== undefined) this.#restorable.set(chunkFileName(chunk), replica);
    this.#waitingBytes += sizeBytes;
  }

  /** The replicas that `restore` can try. */
  list(): readonly HeldChunk[] {
    return Array.from(this.#restorable.values()).flatMap(({ chunk }) => chunk ?? []);
  }

  /**
   * Lets `moveOut` take the file of a replica away; it returns whether it did. Nothing is deleted meanwhile. Errors: those of
   * `moveOut`.
   */
  restore(key: ChunkKey, moveOut: (path: string, chunk: HeldChunk) => Promise<boolean>): Promise<void> {
    return this.#lock.run(async () => {
      const replica = this.#restorable.get(chunkFileName(key));
      if (replica?.chunk === undefined || !(await moveOut(`${this.#options.folder}/${replica.name}`, replica.chunk)))
        return;
      this.#forget(replica);
    });
  }

  #forget(replica: TrashedReplica): void {
    const fileName = replica.chunk === undefined ? "" : chunkFileName(replica.chunk);
    if (this.#restorable.get(fileName) === replica) this.#restorable.delete(fileName);
    this.#waitingBytes -= replica.sizeBytes;
    replica.sizeBytes = 0;
  }

  /**
   * Deletes replicas whose time is over. Never rejects: files that cannot be deleted are logged and stay until the
   * next start.
   */
  async sweep(): Promise<void> {
    const { clock, retentionMs } = this.#options;
    await this.#unlinkWhile((oldest) => oldest.trashedAtMs + retentionMs() <= clock.monotonicMs());
  }

  /** Deletes the oldest replicas until `bytes` are free. Returns the size of the deleted files. Never rejects. */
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

  #unlinkWhile(isWanted: (oldest: TrashedReplica) => boolean): Promise<void> {
    return this.#lock.run(async () => {
      for (let oldest = this.#replicas[0]; oldest !== undefined && isWanted(oldest); oldest = this.#replicas[0]) {
        this.#replicas.shift();
        await this.#unlink(oldest);
      }
    });
  }

  async #unlink(replica: TrashedReplica): Promise<void> {
    const { name } = replica;
    const { disk, logger, folder } = this.#options;
    try {
      await disk.remove(`${folder}/${name}`);
    } catch (error) {
      if (!isHoldfastError(error, "notFound"))
        logger.warn("chunkserver.unlink_failed", { name, reason: String(error) });
    }
    this.#forget(replica);
  }
}
