import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Bytes } from "@holdfast/vault";

/** A name in a folder of the server. */
export interface StoredPlace {
  readonly parentId: bigint;
  readonly name: string;
}

/** The files on the server, as a vault uses them. Nothing that passes through this port may be secret. */
export interface VaultStore {
  /** Returns all children of a folder. If the folder's `treeRevision` is given, an earlier answer may be reused. */
  list(folder: Pick<Entry, "entryId" | "treeRevision">): Promise<readonly Entry[]>;
  read(file: Entry): Promise<Bytes>;
  /** Errors: nameTaken, unless `isReplacing` is set. */
  write(place: StoredPlace, bytes: Bytes, options?: { isReplacing?: boolean; modifiedAtMs?: number }): Promise<void>;
  /** Returns the folder, which may already exist. Errors: nameTaken (by a file). */
  createFolder(place: StoredPlace): Promise<Entry>;
  /** Errors: nameTaken. */
  move(entryId: bigint, place: StoredPlace): Promise<Entry>;
  trash(entryId: bigint): Promise<void>;
  /** Restores an entry from the trash. It gets a number if its name is in use. Errors: notFound. */
  restore(entryId: bigint): Promise<Entry>;
  /** Deletes a file permanently, unless it has changed since it was listed. Errors: denied, versionConflict. */
  purge(file: Entry): Promise<void>;
  /** Errors: denied. */
  purgeOlderVersions(entryId: bigint): Promise<void>;
}
