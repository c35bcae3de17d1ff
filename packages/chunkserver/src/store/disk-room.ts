import { mebibyte } from "@holdfast/base";

export interface FileSystemRoom {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/**
 * Returns the amount of free space that chunks must not use. The reserve is 10 % of the file system up to a limit of
 * 512 MiB, but never less than 5 % of the file system. Masters on the same disk reserve less (see
 * `masterReserveBytes`), so the nodes always stop writing first.
 */
export function reserveBytesOf({ totalBytes }: Pick<FileSystemRoom, "totalBytes">): number {
  return Math.max(0.05 * totalBytes, Math.min(512 * mebibyte, 0.1 * totalBytes));
}

/** Below this share of free space, the trash is emptied early and packs with any dead bytes are compacted. */
const lowFreeShare = 0.15;

/** Returns whether free space is so low that everything reclaimable should be reclaimed now. */
export function isLowOnSpace(room: FileSystemRoom): boolean {
  return room.freeBytes < lowFreeShare * room.totalBytes;
}

/** How many bytes of the trash must be deleted now. */
export function trashExcessBytes({ totalBytes, freeBytes }: FileSystemRoom): number {
  return Math.max(0, lowFreeShare * totalBytes - freeBytes);
}
