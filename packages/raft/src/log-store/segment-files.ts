import { ignoreHoldfastError } from "@holdfast/base";
import type { Disk, DiskFile } from "@holdfast/runtime";
import { encodeSegmentHeader, segmentHeaderBytes, type SegmentHeader } from "./segment-header.ts";

const namePattern = /^log-([0-9a-f]{16})$/;

/** Path of a segment file. */
export function segmentPath(directory: string, sequence: number): string {
  return `${directory}/log-${sequence.toString(16).padStart(16, "0")}`;
}

/** Sequence numbers of the segments in a folder, in ascending order. */
export async function listSegments(disk: Disk, directory: string): Promise<readonly number[]> {
  const sequences: number[] = [];
  for (const name of await disk.list(directory)) {
    const digits = namePattern.exec(name)?.[1];
    if (digits !== undefined) sequences.push(Number.parseInt(digits, 16));
  }
  return sequences.sort((left, right) => left - right);
}

/** Creates a durable segment file with only a header. */
export async function createSegment(disk: Disk, directory: string, header: SegmentHeader): Promise<DiskFile> {
  const file = await disk.open(segmentPath(directory, header.sequence), "create");
  try {
    await file.write(encodeSegmentHeader(header), 0);
    await file.syncData();
    await disk.syncDirectory(directory);
  } catch (error) {
    await file.close();
    throw error;
  }
  return file;
}

/**
 * Whether these bytes could have been left by a crash during `createSegment`. Such a file is either too short, or has a
 * sector that was never written.
 */
export function isUnfinishedSegment(bytes: Uint8Array): boolean {
  if (bytes.length < segmentHeaderBytes) return true;
  return bytes.length === segmentHeaderBytes && bytes.every((byte) => byte === 0);
}

/** The open segment files of a log. */
export class SegmentFiles {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #files = new Map<number, Promise<DiskFile>>();

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** Adds a file that is already open. */
  adopt(sequence: number, file: DiskFile): void {
    this.#files.set(sequence, Promise.resolve(file));
  }

  /** Returns a segment file, and opens it on first use. If opening fails, the next call tries again. */
  get(sequence: number): Promise<DiskFile> {
    const open = this.#files.get(sequence);
    if (open !== undefined) return open;
    const opening = this.#disk.open(segmentPath(this.#directory, sequence), "readWrite");
    this.#files.set(sequence, opening);
    opening.catch(() => {
      if (this.#files.get(sequence) === opening) this.#files.delete(sequence);
    });
    return opening;
  }

  /** Closes and deletes a segment. The deletion is durable after the next sync of the folder. */
  async remove(sequence: number): Promise<void> {
    const open = this.#files.get(sequence);
    this.#files.delete(sequence);
    await (await open)?.close();
    await this.#disk.remove(segmentPath(this.#directory, sequence));
  }

  async close(): Promise<void> {
    const open = [...this.#files.values()];
    this.#files.clear();
    for (const opening of open) {
      // If the file could not be opened, there is nothing to close, and the caller of `get` receives the error.
      const file = await opening.catch(ignoreHoldfastError);
      await file?.close();
    }
  }
}
