/**
 * A local file system, as a port. Rules of durability are those of POSIX, made explicit so that the simulator can
 * enforce them: written bytes are durable after `syncData`; a created, renamed or removed name is durable after
 * `syncDirectory` of the folder it is in. Before that, a crash may lose it.
 *
 * Paths are absolute with "/" separators. Errors: `HoldfastError` with kind `notFound`, `noSpace` or `diskFailed`
 * (cause: the system's error). After a failed sync nothing may be retried: the data may be gone.
 */
export interface Disk {
  /**
   * Opens a file. `create` fails with `precondition` if it exists; `openOrCreate` does not. `createUncached` is `create`
   * for a large file that is written in order by `writeParts` and need not stay in the system's cache. `readCached` is
   * `read` for what probably is in that cache; its reads may end without a turn of the event loop.
   */
  open(
    path: string,
    mode: "read" | "readCached" | "readWrite" | "create" | "createUncached" | "openOrCreate",
  ): Promise<DiskFile>;
  /**
   * Creates a small file as `open` with `create`, `write`, `syncData` and `close` do, in one step if possible. After an
   * error the file may exist.
   */
  createDurably(path: string, parts: readonly Uint8Array[]): Promise<void>;
  /** The same for a file that exists and is not longer than the parts together. Errors: `notFound`. */
  overwriteDurably(path: string, parts: readonly Uint8Array[]): Promise<void>;
  /** Reads a whole, small file. */
  readFile(path: string): Promise<Uint8Array>;
  /** Renames a file atomically. An existing target is replaced. */
  rename(source: string, target: string): Promise<void>;
  /**
   * Gives a file a second name (a hard link). Errors: `precondition` if the target exists, `diskFailed` also if the file
   * system has no such links.
   */
  link(source: string, target: string): Promise<void>;
  /** Removes a file. Errors: `notFound` if it does not exist. */
  remove(path: string): Promise<void>;
  /** Creates a folder and its parents durably; does nothing if it exists. */
  makeDirectory(path: string): Promise<void>;
  /** Names in a folder, sorted by code unit. Errors: `notFound`. */
  list(path: string): Promise<readonly string[]>;
  /** Undefined if nothing exists at the path. */
  stat(path: string): Promise<DiskStat | undefined>;
  /** Makes created, renamed and removed names in a folder durable. */
  syncDirectory(path: string): Promise<void>;
  /** Space on the file system that contains `path`. */
  space(path: string): Promise<DiskSpace>;
  /**
   * Locks an existing folder against other processes on the machine. The lock ends with `release` or with the process.
   * It may leave a folder `lock` inside. Errors: `precondition` if it is locked.
   */
  lockDirectory(path: string): Promise<DirectoryLock>;
}

export interface DirectoryLock {
  /** Idempotent. */
  release(): Promise<void>;
}

export interface DiskStat {
  readonly kind: "file" | "directory";
  readonly sizeBytes: number;
}

export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** The part of the total that is neither used nor free, because only root may use it. Absent = none. */
  readonly withheldBytes?: number;
  /** Two paths have the same id exactly if they are on the same file system. */
  readonly fileSystemId: string;
}

/** Calls on one file may overlap, but not for the same range. */
export interface DiskFile {
  /** Writes all of `bytes`. The array must not change until the promise settles. */
  write(bytes: Uint8Array, positionBytes: number): Promise<void>;
  /** Writes the parts one after another, in one system call if possible. */
  writeParts(parts: readonly Uint8Array[], positionBytes: number): Promise<void>;
  /**
   * As `writeParts` followed by `syncData`, in one system call if possible, because a second one can cost more than the
   * write. Earlier writes may not be durable.
   */
  writePartsDurably(parts: readonly Uint8Array[], positionBytes: number): Promise<void>;
  /**
   * Reads up to `lengthBytes`; less only at the end of the file. The caller may change the result. It may be a view of
   * `buffer`, which has at least `lengthBytes`; that saves new memory.
   */
  read(positionBytes: number, lengthBytes: number, buffer?: Uint8Array): Promise<Uint8Array>;
  /**
   * Of a file that was opened with `readCached`: fills `targets` from its start on another core, and returns their CRC-32. Undefined if that can't be done
   * without waiting for the disk; `read` then tells more. Don't close the file meanwhile.
   */
  readWithCrc32?(targets: readonly Uint8Array[]): Promise<number | undefined>;
  /** Makes all written data and the size durable (fdatasync). */
  syncData(): Promise<void>;
  /** Cuts the file, or extends it with zeros. */
  truncate(sizeBytes: number): Promise<void>;
  size(): Promise<number>;
  /** Further calls fail. Idempotent. */
  close(): Promise<void>;
}
