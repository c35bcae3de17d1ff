import { toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Disk, Random } from "@holdfast/runtime";
import { chunkFileName } from "./chunk-paths.ts";
import type { ChunkKey, ChunkRange } from "./chunk-store.ts";
import { noSuchReplica } from "./store-errors.ts";
import { pieceBytesMax } from "./verified-reader.ts";

export interface QuarantineOptions {
  readonly disk: Disk;
  readonly random: Random;
  readonly logger: Logger;
  readonly folder: string;
}

/**
 * Holds damaged replicas, so that their intact parts can be salvaged. They are deleted when their chunk is trimmed from
 * this node.
 */
export class Quarantine {
  readonly #options: QuarantineOptions;
  /** File names in quarantine, by the original file name. */
  readonly #names = new Map<string, string[]>();

  constructor(options: QuarantineOptions) {
    this.#options = options;
  }

  /** Reads the quarantine folder. Disk errors are passed on. */
  async start(): Promise<void> {
    for (const name of await this.#options.disk.list(this.#options.folder)) this.#note(name);
  }

  /** Moves a file to quarantine. The caller has to sync the folders. Disk errors are passed on. */
  async take(path: string, fileName: string): Promise<void> {
    const { disk, random, folder } = this.#options;
    const name = `${fileName}.${toHex(random.bytes(4))}`;
    await disk.rename(path, `${folder}/${name}`);
    this.#note(name);
  }

  has(key: ChunkKey): boolean {
    return this.#names.has(chunkFileName(key));
  }

  /**
   * Reads a range of a damaged replica without verifying it, stopping at the end of the file. Throws `notFound`, and
   * passes on errors from the disk.
   */
  async *read(range: ChunkRange): AsyncGenerator<Uint8Array, void, undefined> {
    const { disk, folder } = this.#options;
    const name = this.#names.get(chunkFileName(range))?.at(-1);
    if (name === undefined) throw noSuchReplica(range);
    const file = await disk.open(`${folder}/${name}`, "read");
    try {
      const endBytes = range.offsetBytes + (range.lengthBytes ?? Infinity);
      for (let startBytes = range.offsetBytes; startBytes < endBytes; startBytes += pieceBytesMax) {
        const piece = await file.read(startBytes, Math.min(pieceBytesMax, endBytes - startBytes));
        if (piece.length === 0) return;
        yield piece;
      }
    } finally {
      await file.close();
    }
  }

  /**
   * Deletes the damaged replicas of a trimmed chunk. It never rejects: a file that cannot be deleted is logged and left
   * in place.
   */
  async remove(key: ChunkKey): Promise<void> {
    const { disk, logger, folder } = this.#options;
    const fileName = chunkFileName(key);
    const names = this.#names.get(fileName) ?? [];
    this.#names.delete(fileName);
    for (const name of names) {
      try {
        await disk.remove(`${folder}/${name}`);
      } catch (error) {
        logger.warn("chunkserver.unlink_failed", { name, reason: String(error) });
      }
    }
  }

  #note(name: string): void {
    const fileName = name.slice(0, name.lastIndexOf("."));
    this.#names.set(fileName, [...(this.#names.get(fileName) ?? []), name]);
  }
}
