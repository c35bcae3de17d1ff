/** The files of a snapshot: its description, and the parts of its metadata and of its list of chunks. */
import { HoldfastError } from "@holdfast/base";
import { mapAhead } from "@holdfast/runtime";
import { compareSnapshots, type Snapshot } from "../core/snapshot.ts";
import { requestAll } from "../request-all.ts";
import { idOfName, partName, snapshotName, type PartKind } from "./names.ts";
import type { Store, Unreadable } from "./store.ts";

/** The content of a snapshot's own file. */
export interface SnapshotFile {
  readonly snapshot: Snapshot;
  /** The size of each part on the target. */
  readonly partBytes: Readonly<Record<PartKind, readonly number[]>>;
  /** At depth 0, the parts contain the stream itself. At depth 1 they list its blocks, at 2 that list's blocks, and so on. */
  readonly depths: Readonly<Record<PartKind, number>>;
}

/**
 * A snapshot that uses blocks has no `partBytes` at the top level. Builds that do not know blocks then fail to read it,
 * instead of pruning the data that it needs.
 */
type StoredSnapshotFile =
  | Omit<SnapshotFile, "depths">
  | { readonly snapshot: Snapshot; readonly blocks: Omit<SnapshotFile, "snapshot"> };

/** Writes the file that makes a snapshot visible. */
export async function writeSnapshotFile(store: Store, { snapshot, partBytes, depths }: SnapshotFile): Promise<void> {
  const hasBlocks = depths.metadata > 0 || depths.chunks > 0;
  const stored: StoredSnapshotFile = hasBlocks ? { snapshot, blocks: { partBytes, depths } } : { snapshot, partBytes };
  await store.putJson(snapshotName(snapshot.id), stored);
}

async function getSnapshotFile(store: Store, name: string): Promise<SnapshotFile | Unreadable> {
  const stored = await store.getJson<StoredSnapshotFile>(name);
  if (typeof stored === "string") return stored;
  return "blocks" in stored
    ? { snapshot: stored.snapshot, ...stored.blocks }
    : { ...stored, depths: { metadata: 0, chunks: 0 } };
}

/** Reads the files of all snapshots, oldest first. */
export async function readSnapshotFiles(store: Store): Promise<{ files: SnapshotFile[]; damagedIds: string[] }> {
  const listed = await store.list("snapshots");
  const contents = await requestAll(listed, ({ name }) => getSnapshotFile(store, name));
  return {
    files: contents
      .filter((content) => typeof content !== "string")
      .sort((left, right) => compareSnapshots(left.snapshot, right.snapshot)),
    damagedIds: listed.filter((_, at) => contents[at] === "damaged").map(({ id }) => id),
  };
}

/** Returns the error for a snapshot id that the target does not have. */
export function noSuchSnapshot(store: Store, snapshotId: string): HoldfastError {
  const message = `The backup in ${store.options.target.description} has no snapshot ${snapshotId}. It may have expired.`;
  return new HoldfastError("notFound", message);
}

/** Throws `notFound` or `dataLoss`. */
export async function readSnapshotFile(store: Store, snapshotId: string): Promise<SnapshotFile> {
  const name = snapshotName(snapshotId);
  const file = idOfName("snapshots", name) === undefined ? "missing" : await getSnapshotFile(store, name);
  if (file === "missing") throw noSuchSnapshot(store, snapshotId);
  if (file === "damaged") throw store.unreadableError(name, file, unusable);
  return file;
}

const unusable = "This snapshot cannot be restored, but the others may be intact.";

/** Reads one part. Throws `dataLoss`, or `notFound` if the whole snapshot has been deleted in the meantime. */
export async function readPart(store: Store, snapshotId: string, kind: PartKind, number: number): Promise<Uint8Array> {
  const name = partName(snapshotId, kind, number);
  const content = await store.getEncrypted(name);
  if (typeof content !== "string") return content;
  await readSnapshotFile(store, snapshotId);
  const consequence = kind === "metadata" ? unusable : "This snapshot can still be restored, but not verified.";
  throw store.unreadableError(name, content, consequence);
}

/** Streams the content of a snapshot's parts. Throws like `readPart`. */
export function readParts(
  store: Store,
  { snapshot, partBytes }: SnapshotFile,
  kind: PartKind,
): AsyncGenerator<Uint8Array> {
  return mapAhead(partBytes[kind].keys(), 2, (number) => readPart(store, snapshot.id, kind, number));
}
