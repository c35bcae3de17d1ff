import { constants } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { errorCodeOf, ignoreSystemError, sumOf } from "@holdfast/base";
import { alignmentBytes, isAligned } from "../../aligned-memory.ts";
import { copyToBuffer, releaseBuffer } from "../../buffer-pool.ts";

const bufferBytes = 2 * 1024 * 1024;

/**
 * Writes to a file with O_DIRECT. Bypassing the page cache saves the kernel from allocating, clearing and filling
 * pages.
 */
export class DirectWriter {
  readonly #file: FileHandle;
  #direct: Promise<FileHandle | undefined> | undefined;
  #isPossible = process.platform === "linux";

  constructor(file: FileHandle) {
    this.#file = file;
  }

  /**
   * Writes whole blocks from the start of `parts` and returns the number of bytes written. Returns 0 if the position is
   * unaligned or the file system lacks direct I/O. Operating system errors are passed on.
   */
  async writeBlocks(parts: readonly Uint8Array[], positionBytes: number): Promise<number> {
    const totalBytes = sumOf(parts, (part) => part.length);
    const lengthBytes = Math.min(bufferBytes, totalBytes - (totalBytes % alignmentBytes));
    if (!this.#isPossible || lengthBytes === 0 || positionBytes % alignmentBytes !== 0) return 0;
    // Reopen the file through its descriptor, because the original path may now refer to a different file. If direct
    // I/O is not supported, the open fails and the caller falls back to a normal write.
    const path = `/proc/self/fd/${this.#file.fd}`;
    this.#direct ??= open(path, constants.O_WRONLY | constants.O_DIRECT).catch(ignoreSystemError);
    const direct = await this.#direct;
    if (direct === undefined) return 0;
    try {
      const blocks = leadingBlocks(parts);
      if (blocks.length > 0) return (await direct.writev(blocks, positionBytes)).bytesWritten;
      const joined = copyToBuffer(parts, lengthBytes);
      const { bytesWritten } = await direct.write(joined, 0, lengthBytes, positionBytes);
      releaseBuffer(joined);
      return bytesWritten;
    } catch (error) {
      if (errorCodeOf(error) !== "EINVAL") throw error;
      this.#isPossible = false;
      return 0;
    }
  }

  async close(): Promise<void> {
    await (await this.#direct)?.close();
  }
}

/** Returns the leading whole blocks of `parts` that are in aligned memory and so need no copying. */
function leadingBlocks(parts: readonly Uint8Array[]): Uint8Array[] {
  const blocks: Uint8Array[] = [];
  for (const part of parts) {
    const lengthBytes = isAligned(part) ? part.length - (part.length % alignmentBytes) : 0;
    if (lengthBytes > 0) blocks.push(part.subarray(0, lengthBytes));
    if (lengthBytes < part.length) break;
  }
  return blocks;
}
