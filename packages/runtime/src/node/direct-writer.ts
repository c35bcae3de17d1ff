import { constants } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { alignmentBytes, isAligned } from "../aligned-memory.ts";
import { JoinBuffers } from "./join-buffers.ts";

const bufferBytes = 2 * 1024 * 1024;
const buffers = new JoinBuffers(bufferBytes);

/** Writes to a file past the page cache (O_DIRECT), which saves the kernel finding, clearing and filling pages. */
export class DirectWriter {
  readonly #file: FileHandle;
  #direct: Promise<FileHandle | undefined> | undefined;
  #isPossible = process.platform === "linux";

  constructor(file: FileHandle) {
    this.#file = file;
  }

  /**
   * Writes whole blocks from the start of `parts`, and returns how many bytes that were. It is 0 if the position is not
   * aligned or the file system has no direct I/O. Errors: those of the operating system.
   */
  async writeBlocks(parts: readonly Uint8Array[], positionBytes: number): Promise<number> {
    const totalBytes = parts.reduce((sum, part) => sum + part.length, 0);
    const lengthBytes = Math.min(bufferBytes, totalBytes - (totalBytes % alignmentBytes));
    if (!this.#isPossible || lengthBytes === 0 || positionBytes % alignmentBytes !== 0) return 0;
    // Open it by its descriptor, because another file may have the name by now.
    this.#direct ??= open(`/proc/self/fd/${this.#file.fd}`, constants.O_WRONLY | constants.O_DIRECT).catch(
      () => undefined,
    );
    const direct = await this.#direct;
    if (direct === undefined) return 0;
    try {
      const blocks = leadingBlocks(parts);
      if (blocks.length > 0) return (await direct.writev(blocks, positionBytes)).bytesWritten;
      const write = (joined: Uint8Array) => direct.write(joined, 0, lengthBytes, positionBytes);
      return (await buffers.withJoined(parts, lengthBytes, write)).bytesWritten;
    } catch (error) {
      if (!(error instanceof Error && "code" in error && error.code === "EINVAL")) throw error;
      this.#isPossible = false;
      return 0;
    }
  }

  async close(): Promise<void> {
    await (await this.#direct)?.close();
  }
}

/** The start of `parts` that can be written from where it is: whole blocks in aligned memory. */
function leadingBlocks(parts: readonly Uint8Array[]): Uint8Array[] {
  const blocks: Uint8Array[] = [];
  for (const part of parts) {
    const lengthBytes = isAligned(part) ? part.length - (part.length % alignmentBytes) : 0;
    if (lengthBytes > 0) blocks.push(part.subarray(0, lengthBytes));
    if (lengthBytes < part.length) break;
  }
  return blocks;
}
