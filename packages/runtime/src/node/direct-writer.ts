import { constants } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { alignmentBytes, allocateAligned, isAligned } from "../aligned-memory.ts";

const bufferBytes = 2 * 1024 * 1024;
const idleBuffersMax = 8;

/** Buffers are used again, because new memory costs as much as the page cache does. */
const idleBuffers: Uint8Array[] = [];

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
      return await writeCopy(direct, parts, { positionBytes, lengthBytes });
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

async function writeCopy(
  direct: FileHandle,
  parts: readonly Uint8Array[],
  { positionBytes, lengthBytes }: { readonly positionBytes: number; readonly lengthBytes: number },
): Promise<number> {
  const buffer = idleBuffers.pop() ?? allocateAligned(bufferBytes);
  try {
    fill(buffer.subarray(0, lengthBytes), parts);
    return (await direct.write(buffer, 0, lengthBytes, positionBytes)).bytesWritten;
  } finally {
    if (idleBuffers.length < idleBuffersMax) idleBuffers.push(buffer);
  }
}

function fill(target: Uint8Array, parts: readonly Uint8Array[]): void {
  let filledBytes = 0;
  for (const part of parts) {
    const taken = part.subarray(0, target.length - filledBytes);
    target.set(taken, filledBytes);
    filledBytes += taken.length;
  }
}
