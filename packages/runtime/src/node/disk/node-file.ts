import { constants } from "node:fs";
import { open, writeFile, type FileHandle } from "node:fs/promises";
import { handledElsewhere, HoldfastError, ignoringCodes, plainBytes, sumOf } from "@holdfast/base";
import { copyToBuffer, releaseBuffer } from "../../buffer-pool.ts";
import type { Disk, DiskFile } from "../../ports/disk.ts";
import { systemCalls } from "../system-calls.ts";
import { readInThread } from "../transfer-threads.ts";
import { DirectWriter } from "./direct-writer.ts";
import { diskCall } from "./disk-errors.ts";

const flagsByMode = { read: "r", readCached: "r", readWrite: "r+", create: "wx+", createUncached: "wx+" } as const;
/** Maximum number of buffers in one `writev` on Linux (IOV_MAX). */
const partsPerCallMax = 1024;
/** On Linux, a write to a file opened with O_DSYNC is durable when it returns. Other systems may promise less. */
const isWriteSyncKnown = process.platform === "linux";

/** Opens a file for `createNodeDisk`. */
export async function openNodeFile(path: string, mode: Parameters<Disk["open"]>[1]): Promise<DiskFile> {
  const handle = await diskCall(`open ${path}`, () =>
    mode === "openOrCreate" ? openOrCreate(path) : open(path, flagsByMode[mode]),
  );
  if (mode === "readCached") return new CachedFile(path, handle);
  return new NodeFile(path, handle, mode === "createUncached" ? new DirectWriter(handle) : undefined);
}

/** Creates a file with the given content, and syncs the content. It implements `Disk.createDurably`. */
export function createFileDurably(path: string, parts: readonly Uint8Array[]): Promise<void> {
  const flag = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL;
  return diskCall(`create ${path}`, () => writeWholeFile(path, parts, flag));
}

/** Overwrites an existing file in place, and syncs the content. It implements `Disk.overwriteDurably`. */
export function overwriteFileDurably(path: string, parts: readonly Uint8Array[]): Promise<void> {
  return diskCall(`write ${path}`, () => writeWholeFile(path, parts, constants.O_WRONLY));
}

/**
 * Writes a whole file durably. O_DSYNC is preferred to the `flush` option, because it lets Node open, write and close
 * the file in a single thread pool job.
 */
async function writeWholeFile(path: string, parts: readonly Uint8Array[], flag: number): Promise<void> {
  const options = isWriteSyncKnown ? { flag: flag | constants.O_DSYNC } : { flag, flush: true };
  const lengthBytes = sumOf(parts, (part) => part.length);
  const joined = copyToBuffer(parts, lengthBytes);
  await writeFile(path, joined, options);
  releaseBuffer(joined);
}

async function openOrCreate(path: string): Promise<FileHandle> {
  for (;;) {
    const existing = await open(path, "r+").catch(ignoringCodes("ENOENT"));
    if (existing !== undefined) return existing;
    // If another process created the file in between, open that one.
    const created = await open(path, "wx+").catch(ignoringCodes("EEXIST"));
    if (created !== undefined) return created;
  }
}

class NodeFile implements DiskFile {
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #direct: DirectWriter | undefined;
  /** A second handle for the same file, opened with O_DSYNC. */
  #durable: Promise<FileHandle> | undefined;
  #closing: Promise<void> | undefined;

  constructor(path: string, handle: FileHandle, direct: DirectWriter | undefined) {
    this.#path = path;
    this.#direct = direct;
    this.#handle = handle;
  }

  write(bytes: Uint8Array, positionBytes: number): Promise<void> {
    return this.#call("write", async () => {
      for (let done = 0; done < bytes.length;) {
        const { bytesWritten } = await this.#handle.write(bytes, done, bytes.length - done, positionBytes + done);
        done += bytesWritten;
      }
    });
  }

  writeParts(parts: readonly Uint8Array[], positionBytes: number): Promise<void> {
    return this.#call("write", () => writeAll(this.#handle, parts, positionBytes, this.#direct));
  }

  writePartsDurably(parts: readonly Uint8Array[], positionBytes: number): Promise<void> {
    return this.#call("write", async () => {
      // Use O_DSYNC only if the parts fit into one system call, because each additional call would cause another sync.
      if (isWriteSyncKnown && parts.length <= partsPerCallMax) {
        await writeAll(await (this.#durable ??= this.#openDurable()), parts, positionBytes);
      } else {
        await writeAll(this.#handle, parts, positionBytes);
        await this.#handle.datasync();
      }
    });
  }

  read(positionBytes: number, lengthBytes: number, buffer?: Uint8Array): Promise<Uint8Array> {
    return this.#call("read", async () => {
      // No need to clear the buffer: only bytes that were read are returned.
      const target = buffer ?? Buffer.allocUnsafeSlow(lengthBytes);
      let done = 0;
      while (done < lengthBytes) {
        const { bytesRead } = await this.#handle.read(target, done, lengthBytes - done, positionBytes + done);
        if (bytesRead === 0) break;
        done += bytesRead;
      }
      return new Uint8Array(target.buffer, target.byteOffset, done);
    });
  }

  syncData(): Promise<void> {
    return this.#call("sync", () => this.#handle.datasync());
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#call("truncate", () => this.#handle.truncate(sizeBytes));
  }

  size(): Promise<number> {
    return this.#call("measure", async () => (await this.#handle.stat()).size);
  }

  close(): Promise<void> {
    this.#closing ??= diskCall(`close ${this.#path}`, () => this.#close());
    return this.#closing;
  }

  /** Reopens the file with O_DSYNC. It is opened through its descriptor, because its name may belong to another file. */
  #openDurable(): Promise<FileHandle> {
    const opening = open(`/proc/self/fd/${this.#handle.fd}`, constants.O_RDWR | constants.O_DSYNC);
    // The current write reports any failure. The next write tries to open the file again, because errors such as
    // "too many open files" are temporary.
    opening.catch(() => (this.#durable = undefined));
    return opening;
  }

  async #close(): Promise<void> {
    try {
      // A failure to open the O_DSYNC handle can be ignored here, because the write that needed the handle has already
      // reported it.
      const durable = await this.#durable?.catch(handledElsewhere);
      await durable?.close();
      await this.#direct?.close();
    } finally {
      await this.#handle.close();
    }
  }

  protected get isClosed(): boolean {
    return this.#closing !== undefined;
  }

  #call<T>(verb: string, call: () => Promise<T>): Promise<T> {
    if (this.isClosed) {
      return Promise.reject(new HoldfastError("precondition", `cannot ${verb} ${this.#path}: the file was closed`));
    }
    return diskCall(`${verb} ${this.#path}`, call);
  }
}

/**
 * The size limit for synchronous reads from the page cache. A larger read would block the event loop for longer than it
 * takes to hand the read to the thread pool.
 */
const cachedReadBytesMax = 256 * 1024;
/** The number of reads in this process that missed the page cache and are still waiting for the disk. */
let missCount = 0;

/** A file opened with `readCached`. It serves small reads synchronously if they are in the page cache. */
class CachedFile extends NodeFile {
  readonly #handle: FileHandle;

  constructor(path: string, handle: FileHandle) {
    super(path, handle, undefined);
    this.#handle = handle;
  }

  override read(positionBytes: number, lengthBytes: number, buffer?: Uint8Array): Promise<Uint8Array> {
    if (!this.#mayTryCache(lengthBytes)) return super.read(positionBytes, lengthBytes, buffer);
    const target = plainBytes(buffer?.subarray(0, lengthBytes) ?? Buffer.allocUnsafeSlow(lengthBytes));
    if (systemCalls()?.readFromPageCache(this.#handle.fd, positionBytes, target) === true)
      return Promise.resolve(target);
    missCount++;
    return super.read(positionBytes, lengthBytes, buffer).finally(() => missCount--);
  }

  async readWithCrc32(targets: readonly Uint8Array[]): Promise<number | undefined> {
    return missCount > 0 || this.isClosed ? undefined : readInThread(this.#handle.fd, targets);
  }

  /**
   * Whether to try a synchronous read from the page cache. A cache miss can start the kernel's read-ahead, which blocks
   * while the disk's queue is full. Synchronous reads are therefore avoided while an earlier cache miss is still
   * waiting for a disk.
   */
  #mayTryCache(lengthBytes: number): boolean {
    return missCount === 0 && lengthBytes <= cachedReadBytesMax && !this.isClosed;
  }
}

/** Writes all parts. A write to a nearly full disk stores only some bytes, and only the next write reports the error. */
export async function writeAll(
  handle: FileHandle,
  parts: readonly Uint8Array[],
  positionBytes: number,
  direct?: DirectWriter,
): Promise<void> {
  let position = positionBytes;
  let rest: Uint8Array[] = parts.filter((part) => part.length > 0);
  while (rest.length > 0) {
    let bytesWritten = direct === undefined ? 0 : await direct.writeBlocks(rest, position);
    if (bytesWritten === 0) ({ bytesWritten } = await handle.writev(rest.slice(0, partsPerCallMax), position));
    position += bytesWritten;
    rest = skipBytes(rest, bytesWritten);
  }
}

function skipBytes(parts: readonly Uint8Array[], count: number): Uint8Array[] {
  let left = count;
  for (const [index, part] of parts.entries()) {
    if (part.length > left) return [part.subarray(left), ...parts.slice(index + 1)];
    left -= part.length;
  }
  return [];
}
