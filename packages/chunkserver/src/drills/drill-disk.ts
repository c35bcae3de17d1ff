import type { Disk, DiskFile, Timers } from "@holdfast/runtime";

/** Wraps a disk so that every operation takes `delayMs()` longer. */
export function createDrillDisk(disk: Disk, timers: Timers, delayMs: () => number): Disk {
  const delayed = <T>(operation: () => Promise<T>): Promise<T> => {
    const waitMs = delayMs();
    return waitMs === 0 ? operation() : timers.sleep(waitMs).then(operation);
  };
  return {
    open: (path, mode) => delayed(async () => slowFile(await disk.open(path, mode), delayed)),
    createDurably: (path, parts) => delayed(() => disk.createDurably(path, parts)),
    overwriteDurably: (path, parts) => delayed(() => disk.overwriteDurably(path, parts)),
    link: (source, target) => delayed(() => disk.link(source, target)),
    readFile: (path) => delayed(() => disk.readFile(path)),
    rename: (source, target) => delayed(() => disk.rename(source, target)),
    remove: (path) => delayed(() => disk.remove(path)),
    makeDirectory: (path) => delayed(() => disk.makeDirectory(path)),
    list: (path) => delayed(() => disk.list(path)),
    stat: (path) => delayed(() => disk.stat(path)),
    checkWritable: (path) => delayed(() => disk.checkWritable(path)),
    syncDirectory: (path) => delayed(() => disk.syncDirectory(path)),
    space: (path) => delayed(() => disk.space(path)),
    lockDirectory: (path) => disk.lockDirectory(path),
  };
}

function slowFile(file: DiskFile, delayed: <T>(operation: () => Promise<T>) => Promise<T>): DiskFile {
  return {
    write: (bytes, positionBytes) => delayed(() => file.write(bytes, positionBytes)),
    writeParts: (parts, positionBytes) => delayed(() => file.writeParts(parts, positionBytes)),
    writePartsDurably: (parts, positionBytes) => delayed(() => file.writePartsDurably(parts, positionBytes)),
    read: (positionBytes, lengthBytes, buffer) => delayed(() => file.read(positionBytes, lengthBytes, buffer)),
    syncData: () => delayed(() => file.syncData()),
    truncate: (sizeBytes) => delayed(() => file.truncate(sizeBytes)),
    size: () => delayed(() => file.size()),
    close: () => file.close(),
  };
}
