import { ignoreHoldfastError } from "@holdfast/base";
import type { DiskFile, Timer, Timers } from "@holdfast/runtime";
import type { ChunkKey, HeldChunk } from "./chunk-store.ts";

/**
 * Files are closed after this time, because the node cannot notice that an open file was deleted or replaced, and
 * because an open file prevents the disk from being unmounted.
 */
const keptMsMax = 10_000;

interface OpenFile {
  readonly file: Promise<DiskFile>;
  readonly generation: number;
  readCount: number;
}

/**
 * Keeps replica files open for a few seconds, because opening and closing a file costs twice as much as a small read.
 */
export class OpenFiles {
  readonly #timers: Timers;
  readonly #keptFilesMax: number;
  readonly #open: (chunk: HeldChunk) => Promise<DiskFile>;
  readonly #keptByChunkId = new Map<number, OpenFile>();
  #expiry: Timer | undefined;
  #isStopped = false;

  constructor(timers: Timers, keptFilesMax: number, open: (chunk: HeldChunk) => Promise<DiskFile>) {
    this.#timers = timers;
    this.#keptFilesMax = keptFilesMax;
    this.#open = open;
  }

  /**
   * Reads from a replica's file like `DiskFile.read`, opening the file if necessary. Errors from `open` and from the
   * disk are passed on.
   */
  async read(chunk: HeldChunk, positionBytes: number, lengthBytes: number): Promise<Uint8Array> {
    const open = this.#fileOf(chunk);
    open.readCount++;
    try {
      return await (await open.file).read(positionBytes, lengthBytes);
    } catch (error) {
      if (this.#keptByChunkId.get(chunk.chunkId) === open) this.#keptByChunkId.delete(chunk.chunkId);
      throw error;
    } finally {
      open.readCount--;
      if (this.#keptByChunkId.get(chunk.chunkId) !== open) closeIfUnused(open);
    }
  }

  /**
   * Closes a replica's file as soon as no read is using it. A deleted file frees its disk space only after it has been
   * closed.
   */
  close({ chunkId }: Pick<ChunkKey, "chunkId">): void {
    const open = this.#keptByChunkId.get(chunkId);
    if (open === undefined) return;
    this.#keptByChunkId.delete(chunkId);
    closeIfUnused(open);
  }

  /** Closes all files. From now on, every file is closed as soon as its read ends. */
  stop(): void {
    this.#isStopped = true;
    this.#expiry?.cancel();
    this.#closeAll();
  }

  #fileOf(chunk: HeldChunk): OpenFile {
    const kept = this.#keptByChunkId.get(chunk.chunkId);
    if (kept?.generation === chunk.generation) return kept;
    const open = { file: this.#open(chunk), generation: chunk.generation, readCount: 0 };
    if (kept !== undefined || this.#isStopped || this.#keptByChunkId.size >= this.#keptFilesMax) return open;
    this.#keptByChunkId.set(chunk.chunkId, open);
    this.#expiry ??= this.#timers.after(keptMsMax, () => this.#closeAll());
    return open;
  }

  #closeAll(): void {
    this.#expiry = undefined;
    for (const chunkId of this.#keptByChunkId.keys()) this.close({ chunkId });
  }
}

function closeIfUnused({ file, readCount }: OpenFile): void {
  // If opening failed, the reader already got that error. Nothing was written, so a failure to close loses no data.
  if (readCount === 0) file.then((opened) => opened.close()).catch(ignoreHoldfastError);
}
