import { gunzipSync, gzipSync } from "node:zlib";
import { HoldfastError, ignoreHoldfastError, isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { StateSnapshot } from "@holdfast/raft";
import type { Disk, DiskFile } from "@holdfast/runtime";

const lengthBytes = 4;
/** No valid snapshot piece is this large, so a record that states a larger length must be damaged. */
const recordBytesMax = 64 << 20;

/**
 * The file `snapshot` in a master's folder. It holds all rows as of one log index, and is used to rebuild damaged
 * tables. The format is described in docs/reference/formats/raft-snapshot.md.
 */
export class SnapshotFile {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #path: string;
  #index = 0;

  private constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.#folder = folder;
    this.#path = `${folder}/snapshot`;
  }

  /**
   * Opens the snapshot file. A missing file is treated as a snapshot of the empty state. A file with a damaged header
   * is treated in the same way, and the damage is logged. Disk errors are passed on.
   */
  static async open(disk: Disk, folder: string, logger: Logger): Promise<SnapshotFile> {
    const file = new SnapshotFile(disk, folder);
    try {
      for await (const header of file.#records()) {
        file.#index = Number(new TextDecoder().decode(header));
        break;
      }
    } catch (error) {
      if (!isHoldfastError(error, "dataLoss")) throw error;
      logger.error("master.snapshot_damaged", { reason: error.message });
    }
    return file;
  }

  /** The index of the last log entry that the file contains. It is 0 if there is no usable file. */
  get index(): number {
    return this.#index;
  }

  /** Reads the snapshot's pieces. Throws `dataLoss` if the file is damaged or has gone, and passes on disk errors. */
  async *pieces(): AsyncGenerator<Uint8Array> {
    if (this.#index === 0) return;
    let isHeader = true;
    for await (const record of this.#records()) {
      if (!isHeader) yield record;
      isHeader = false;
    }
    if (isHeader) throw new HoldfastError("dataLoss", `${this.#path} is missing`);
  }

  /**
   * Replaces the snapshot file durably. `pause` is awaited before each step, and may throw to cancel the write. Errors
   * from `snapshot`, `pause` and the disk are passed on, and leave the previous file in place.
   */
  async write(snapshot: StateSnapshot, pause: () => Promise<void>): Promise<void> {
    const unfinished = `${this.#path}.new`;
    const file = await this.#disk.open(unfinished, "openOrCreate");
    try {
      await writeRecords(file, snapshot, pause).finally(() => file.close());
      await pause();
    } catch (error) {
      // If the file can't be removed, the next write reuses it. The first error is the one to report.
      await this.#disk.remove(unfinished).catch(ignoreHoldfastError);
      throw error;
    }
    await this.#disk.rename(unfinished, this.#path);
    await this.#disk.syncDirectory(this.#folder);
    this.#index = snapshot.index;
  }

  /** Deletes the snapshot file, if there is one. Disk errors are passed on. */
  async remove(): Promise<void> {
    this.#index = 0;
    if ((await this.#disk.stat(this.#path)) !== undefined) await this.#disk.remove(this.#path);
  }

  /** Reads the header and then the pieces. Yields nothing if there is no file. */
  async *#records(): AsyncGenerator<Uint8Array> {
    if ((await this.#disk.stat(this.#path)) === undefined) return;
    const file = await this.#disk.open(this.#path, "read");
    try {
      for (let at = 0; ;) {
        const damaged = (cause?: unknown) =>
          new HoldfastError("dataLoss", `${this.#path} is damaged at byte ${at}`, { cause });
        const prefix = await file.read(at, lengthBytes);
        if (prefix.length < lengthBytes) throw damaged();
        const length = Buffer.from(prefix).readUInt32LE();
        // A record of length 0 marks the end of the file.
        if (length === 0 && at + lengthBytes === (await file.size())) return;
        if (length === 0 || length > recordBytesMax) throw damaged();
        yield inflate(await file.read(at + lengthBytes, length), damaged);
        at += lengthBytes + length;
      }
    } finally {
      await file.close();
    }
  }
}

/** Decompresses a record. This also detects damage, because gzip verifies a CRC-32 and the length of its content. */
function inflate(bytes: Uint8Array, damaged: (cause: unknown) => Error): Uint8Array {
  try {
    return new Uint8Array(gunzipSync(bytes));
  } catch (cause) {
    throw damaged(cause);
  }
}

async function writeRecords(file: DiskFile, snapshot: StateSnapshot, pause: () => Promise<void>): Promise<void> {
  let at = 0;
  const append = async (record: Uint8Array): Promise<void> => {
    const prefix = Buffer.alloc(lengthBytes);
    prefix.writeUInt32LE(record.length);
    await file.write(Buffer.concat([prefix, record]), at);
    at += lengthBytes + record.length;
  };
  await file.truncate(0);
  await append(gzipSync(String(snapshot.index)));
  for await (const { data } of snapshot.pieces(new Uint8Array())) {
    await pause();
    await append(gzipSync(data, { level: 1 }));
  }
  await append(new Uint8Array());
  await file.syncData();
}
