import { ignoreHoldfastError } from "@holdfast/base";
import type { Disk } from "../ports/disk.ts";
import type { Random } from "../ports/random.ts";
import { Semaphore } from "../semaphore.ts";

export interface BallastOptions {
  readonly disk: Disk;
  readonly random: Random;
  /** The file is created in this folder. */
  readonly folder: string;
  /** How much space to reserve. A small disk gets a smaller ballast; see `shareMax`. */
  readonly sizeBytes: number;
  /** Called with "given" when the ballast has been deleted, and with "held" when it has been created. */
  readonly onChanged: (state: "held" | "given") => void;
}

/** The name of the ballast in a master's or node's folder. */
export const ballastFileName = "holdfast.ballast";

/** The ballast takes at most this share of the disk. */
const shareMax = 0.02;

/** The ballast is recreated only when the free space is at least this multiple of the ballast's size. */
const freeSpaceFactor = 4;

/** The amount of random data that is drawn. It is as large as the largest record that ZFS usually compresses. */
const blockBytes = 1024 * 1024;

/** The smallest unit that a file system deduplicates. */
const pageBytes = 4096;

/**
 * A file that reserves space on a disk. When the disk is full, the file is deleted, so that essential writes still
 * succeed while clients' writes are refused. CockroachDB does the same ("ballast files"). Errors are ignored, because
 * the ballast is only a precaution.
 */
export class Ballast {
  readonly #options: BallastOptions;
  readonly #path: string;
  /** The size of the file, or 0 if it does not exist. */
  #heldBytes = 0;
  readonly #lock = new Semaphore(1);

  constructor(options: BallastOptions) {
    this.#options = options;
    this.#path = `${options.folder}/${ballastFileName}`;
  }

  get isHeld(): boolean {
    return this.#heldBytes > 0;
  }

  /**
   * Looks for an existing ballast and deletes it if the disk is full. Call it before other files are opened. Never
   * rejects.
   */
  begin(): Promise<void> {
    return this.#attempt(async () => {
      const { disk, folder } = this.#options;
      this.#heldBytes = (await disk.stat(this.#path))?.sizeBytes ?? 0;
      const { freeBytes } = await disk.space(folder);
      if (freeBytes < (await this.sizeBytes())) await this.#delete();
    });
  }

  /** Deletes the ballast. Never rejects. */
  release(): Promise<void> {
    return this.#attempt(() => this.#delete());
  }

  /** Creates the ballast if there is enough space. Call it from time to time. Never rejects. */
  reserve(): Promise<void> {
    return this.#attempt(async () => {
      const { disk, folder, onChanged } = this.#options;
      const sizeBytes = await this.sizeBytes();
      if (this.#heldBytes === sizeBytes) return;
      const { freeBytes } = await disk.space(folder);
      if (freeBytes < freeSpaceFactor * sizeBytes) return;
      // Record the size before writing, so that the file is deleted later even if the write does not finish.
      this.#heldBytes = sizeBytes;
      try {
        await this.#write(sizeBytes);
      } catch (error) {
        await this.#delete();
        throw error;
      }
      onChanged("held");
    });
  }

  async #delete(): Promise<void> {
    if (this.#heldBytes === 0) return;
    this.#heldBytes = 0;
    await this.#options.disk.remove(this.#path);
    this.#options.onChanged("given");
  }

  /** Returns the size of the ballast on this disk. Errors from `Disk.space` are passed on. */
  async sizeBytes(): Promise<number> {
    const { totalBytes } = await this.#options.disk.space(this.#options.folder);
    return Math.floor(Math.min(this.#options.sizeBytes, totalBytes * shareMax));
  }

  /**
   * Writes random data, because a compressing file system would not reserve space for zeros. The same block is written
   * repeatedly, which is cheaper than drawing new data. Its pages are numbered, so that they cannot be deduplicated.
   */
  async #write(sizeBytes: number): Promise<void> {
    const { disk, random } = this.#options;
    const file = await disk.open(this.#path, "openOrCreate");
    try {
      await file.truncate(0);
      const block = random.bytes(Math.min(blockBytes, sizeBytes));
      const view = new DataView(block.buffer, block.byteOffset, block.length);
      for (let at = 0; at < sizeBytes; at += blockBytes) {
        for (let page = 0; page + 8 <= block.length; page += pageBytes) view.setFloat64(page, at + page);
        await file.write(block.subarray(0, sizeBytes - at), at);
      }
      await file.syncData();
    } finally {
      await file.close();
    }
  }

  /** Runs one file operation at a time, and ignores disk errors. */
  #attempt(work: () => Promise<void>): Promise<void> {
    return this.#lock.run(work).catch(ignoreHoldfastError);
  }
}
