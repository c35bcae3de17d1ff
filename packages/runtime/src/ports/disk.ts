/**
 * The port for a local file system. It follows the POSIX durability rules, stated explicitly so that the simulator can
 * enforce them: written bytes are durable after `syncData`; a created, renamed or removed name is durable after
 * `syncDirectory` of the folder it is in. Before that, a crash may lose it.
 *
 * Paths are absolute with "/" separators. Errors: `HoldfastError` with kind `notFound`, `noSpace` or `diskFailed`
 * (cause: the system's error). Never retry a failed sync, because the data may already be lost.
 */
export interface Disk {
  /**
   * Opens a file. `create` fails with `precondition` if the file exists, whereas `openOrCreate` opens it.
   * `createUncached` creates a large file that `writeParts` fills sequentially, bypassing the page cache. `readCached`
   * opens a file that is probably in the page cache; its reads may complete without yielding to the event loop.
   */
  open(
    path: string,
    mode: "read" | "readCached" | "readWrite" | "create" | "createUncached" | "openOrCreate",
  ): Promise<DiskFile>;
  /** Creates, writes, syncs and closes a small file, in one step if possible. After an error, the file may exist. */
  createDurably(path: string, parts: readonly Uint8Array[]): Promise<void>;
  /**
   * Overwrites a small existing file in place, and syncs it. The file is not truncated, so it must not be longer than
   * the new content. Errors: `notFound`.
   */
  overwriteDurably(path: string, parts: readonly Uint8Array[]): Promise<void>;
  /** Reads a whole, small file. */
  readFile(path: string): Promise<Uint8Array>;
  /** Renames a file atomically. An existing target is replaced. */
  rename(source: string, target: string): Promise<void>;
  /**
   * Creates a hard link. Throws `precondition` if the target exists, or `diskFailed` if the file system does not
   * support hard links.
   */
  link(source: string, target: string): Promise<void>;
  /** Removes a file. Throws `notFound` if it does not exist. */
  remove(path: string): Promise<void>;
  /** Creates a folder and its parents durably; does nothing if it exists. */
  makeDirectory(path: string): Promise<void>;
  /** Returns the names in a folder, sorted by UTF-16 code unit. Errors: `notFound`. */
  list(path: string): Promise<readonly string[]>;
  /** Returns the kind and size of a file or folder, or undefined if nothing exists at the path. */
  stat(path: string): Promise<DiskStat | undefined>;
  /**
   * Throws `diskFailed` if a folder is read-only for this process, and `notFound` if it does not exist. Nothing is
   * written, so a sleeping disk is not woken up.
   */
  checkWritable(path: string): Promise<void>;
  /** Makes created, renamed and removed names in a folder durable. */
  syncDirectory(path: string): Promise<void>;
  /** Returns the total and free space of the file system that contains `path`. */
  space(path: string): Promise<DiskSpace>;
  /**
   * Locks an existing folder against other processes on the machine. The lock lasts until `release` is called or the
   * process exits. Locking may leave a subfolder named `lock` behind. Throws `precondition` if the folder is already
   * locked.
   */
  lockDirectory(path: string): Promise<DirectoryLock>;
}

export interface DirectoryLock {
  /** Releases the lock. Calling it again has no effect. */
  release(): Promise<void>;
}

export interface DiskStat {
  readonly kind: "file" | "directory";
  readonly sizeBytes: number;
  /** For a folder, the wall-clock time at which its names or permissions last changed. Absent if it is unknown. */
  readonly changedAtMs?: number;
}

export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** The space that is neither used nor free because it is reserved for root. Absent if there is none. */
  readonly withheldBytes?: number;
  /** Two paths have the same id if and only if they are on the same file system. */
  readonly fileSystemId: string;
}

/** An open file. Calls on one file may overlap, as long as they do not access the same byte range. */
export interface DiskFile {
  /** Writes all of `bytes`. The array must not change until the promise settles. */
  write(bytes: Uint8Array, positionBytes: number): Promise<void>;
  /** Writes the parts one after another, in one system call if possible. */
  writeParts(parts: readonly Uint8Array[], positionBytes: number): Promise<void>;
  /**
   * Writes the parts and syncs them. Both steps use a single system call where possible, because a separate sync call
   * can cost more than the write itself. This method does not make earlier writes durable.
   */
  writePartsDurably(parts: readonly Uint8Array[], positionBytes: number): Promise<void>;
  /**
   * Reads `lengthBytes`, or fewer at the end of the file. The caller may modify the result. To avoid an allocation,
   * pass a `buffer` of at least `lengthBytes`; the result may then be a view of it.
   */
  read(positionBytes: number, lengthBytes: number, buffer?: Uint8Array): Promise<Uint8Array>;
  /**
   * Fills `targets` from the start of the file on another thread, and returns the CRC-32 of the data. Only files opened
   * with `readCached` support this method. Returns undefined if the read would have to wait for the disk, in which case
   * use `read` instead. Keep the file open until the promise settles.
   */
  readWithCrc32?(targets: readonly Uint8Array[]): Promise<number | undefined>;
  /** Makes all written data and the size durable (fdatasync). */
  syncData(): Promise<void>;
  /** Changes the size of the file, by shortening it or by extending it with zeros. */
  truncate(sizeBytes: number): Promise<void>;
  size(): Promise<number>;
  /** Closes the file, after which other calls fail. Idempotent. */
  close(): Promise<void>;
}
