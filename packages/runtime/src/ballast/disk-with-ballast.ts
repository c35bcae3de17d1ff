import { isHoldfastError } from "@holdfast/base";
import type { Disk, DiskFile } from "../ports/disk.ts";
import type { Ballast } from "./ballast.ts";

/**
 * Wraps a disk so that, if a write fails for lack of space, the ballast is deleted and the write is retried. A failed
 * `syncData` or `syncDirectory` is never retried, because the unsynced data may already be lost.
 */
export function diskWithBallast(disk: Disk, ballast: Pick<Ballast, "release">): Disk {
  const retryIfFull = async <T>(write: () => Promise<T>): Promise<T> => {
    try {
      return await write();
    } catch (error) {
      if (!isHoldfastError(error, "noSpace")) throw error;
      await ballast.release();
      return write();
    }
  };
  const wrapFile = (file: DiskFile): DiskFile => ({
    write: (bytes, positionBytes) => retryIfFull(() => file.write(bytes, positionBytes)),
    writeParts: (parts, positionBytes) => retryIfFull(() => file.writeParts(parts, positionBytes)),
    writePartsDurably: (parts, positionBytes) => retryIfFull(() => file.writePartsDurably(parts, positionBytes)),
    truncate: (sizeBytes) => retryIfFull(() => file.truncate(sizeBytes)),
    read: (positionBytes, lengthBytes, buffer) => file.read(positionBytes, lengthBytes, buffer),
    syncData: () => file.syncData(),
    size: () => file.size(),
    close: () => file.close(),
  });
  return {
    open: async (path, mode) => wrapFile(await retryIfFull(() => disk.open(path, mode))),
    makeDirectory: (path) => retryIfFull(() => disk.makeDirectory(path)),
    rename: (source, target) => retryIfFull(() => disk.rename(source, target)),
    // Whole-file writes are not retried, because a failed attempt may leave a partial file behind.
    createDurably: (path, parts) => disk.createDurably(path, parts),
    overwriteDurably: (path, parts) => disk.overwriteDurably(path, parts),
    link: (source, target) => retryIfFull(() => disk.link(source, target)),
    readFile: (path) => disk.readFile(path),
    remove: (path) => disk.remove(path),
    list: (path) => disk.list(path),
    stat: (path) => disk.stat(path),
    checkWritable: (path) => disk.checkWritable(path),
    syncDirectory: (path) => disk.syncDirectory(path),
    space: (path) => disk.space(path),
    lockDirectory: (path) => disk.lockDirectory(path),
  };
}
