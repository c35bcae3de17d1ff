/** A file on a target. Its name is a relative path such as "objects/3f/3f09...". */
export interface TargetFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** When the file was written, according to the target's clock. */
  readonly modifiedAtMs: number;
}

export interface ByteRange {
  readonly offsetBytes: number;
  /** At least 1. */
  readonly lengthBytes: number;
}

export interface TransferOptions {
  readonly signal?: AbortSignal | undefined;
  /** Enforces a bandwidth limit. The target calls it for each slice that it transfers, and waits for the result. */
  readonly pace?: ((lengthBytes: number) => Promise<void>) | undefined;
}

/** The Object Lock retention of a file, which prevents its deletion. */
export interface FileLock {
  /** "GOVERNANCE" or "COMPLIANCE". */
  readonly mode: string;
  readonly untilMs: number;
}

/** Reads and extends the locks of a target's files. */
export interface FileLocks {
  /** Returns undefined if the file does not exist or is not locked, or if the credentials may not read its lock. */
  read(name: string, options?: TransferOptions): Promise<FileLock | undefined>;
  /** Sets or extends the lock of a file. Throws `denied` if the target refuses. */
  write(name: string, lock: FileLock, options?: TransferOptions): Promise<void>;
}

/** The two copies of a repository's configuration. They are its first files, and are never both absent. */
export const configNames: readonly string[] = ["config", "config.copy"];

/**
 * The port for a place that stores backups. Files are written once and never changed, and every call sees the effects
 * of all calls that finished before it began. `target.contract.ts` tests these rules.
 *
 * Every method may throw `unavailable` (unreachable, or not mounted), `denied` (read-only, or wrong credentials),
 * `notFound` (no such bucket), `noSpace`, `diskFailed` or `cancelled`, with a message for the administrator.
 */
export interface Target {
  /** The location, for messages. It contains no secrets. */
  readonly description: string;
  /** Undefined if this kind of target cannot lock files. */
  readonly locks?: FileLocks | undefined;
  /** Prepares the location for a new repository. Throws `precondition` if it already contains files. */
  prepare(options?: TransferOptions): Promise<void>;
  /**
   * Stores the concatenated parts atomically and durably. The first file must be one of `configNames`. Throws
   * `nameTaken` if the file exists.
   */
  put(name: string, parts: readonly Uint8Array[], options?: TransferOptions): Promise<void>;
  /**
   * Reads a file or a range of it. The result is shorter than the range if the file ends earlier, and undefined if the
   * file does not exist. The caller may free its memory. Throws `dataLoss` if the medium cannot read these bytes.
   */
  get(name: string, options?: TransferOptions & { readonly range?: ByteRange }): Promise<Uint8Array | undefined>;
  /** Lists all files below a top-level folder such as "objects", in any order. */
  list(folder: string, options?: TransferOptions): Promise<TargetFile[]>;
  /** Deletes a file durably, if it exists. Throws `denied` if the target refuses, for example because of Object Lock. */
  delete(name: string, options?: TransferOptions): Promise<void>;
  /** Makes the next read of these files come from the medium. A target without a cache on this machine omits it. */
  dropCache?(names: readonly string[], options?: TransferOptions): Promise<void>;
  /** Closes idle connections. */
  close(): void;
}
