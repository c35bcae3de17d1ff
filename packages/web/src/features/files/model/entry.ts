import { formatBytes, safeInteger, toHex, unreadableReason, type UnreadableReason } from "@holdfast/base";
import { EntryKind, type Entry, type Lock } from "@holdfast/proto/model/v1/model";

/** A file or folder. Immutable; a change creates a new object. */
export interface DriveEntry {
  readonly id: number;
  /** 0 for the root. */
  readonly parentId: number;
  /** Empty for the root. */
  readonly name: string;
  readonly kind: "folder" | "file";
  /** For a folder, this is the total of the current versions of all files below it. */
  readonly sizeBytes: number;
  /** The totals of a folder. If the server omits them, the folder's size is unknown. */
  readonly below?: FolderTotals | undefined;
  readonly createdAtMs: number;
  /** Modification time on the owner's disk. */
  readonly modifiedAtMs: number;
  /** When the current content was uploaded. */
  readonly arrivedAtMs: number;
  /** Log index of the last change; higher is newer. */
  readonly revision: number;
  readonly childCount: number;
  /** 0 if it is not in the trash. */
  readonly trashedAtMs: number;
  /** Former folder of an entry in the trash. */
  readonly originParentId: number;
  /** 0 for a folder. */
  readonly versionId: number;
  /** The SHA-256 of the content in hex, or empty if it is unknown. */
  readonly sha256: string;
  /** Set if the content can't be read. */
  readonly unreadable?: UnreadableReason | undefined;
  /** The id of the person or team folder that owns it. */
  readonly ownerId?: number;
  /** One of `roles`; undefined for the user's own entries. */
  readonly role?: number | undefined;
  /** It has shares of its own. */
  readonly isShared?: boolean | undefined;
  /** It has links of its own. */
  readonly hasLink?: boolean | undefined;
  /** Its own locks, without lapsed ones. */
  readonly locks?: readonly Lock[];
}

/** What is in a folder, at any depth. */
interface FolderTotals {
  readonly fileCount: number;
  readonly folderCount: number;
  /** Log index of the last change there; higher is newer. */
  readonly revision: number;
}

export function entryFromWire(wire: Entry): DriveEntry {
  const { treeFolderCount, treeRevision = 0n } = wire;
  return {
    id: safeInteger(wire.entryId),
    parentId: safeInteger(wire.parentId),
    name: wire.name,
    kind: wire.kind === EntryKind.FOLDER ? "folder" : "file",
    sizeBytes: safeInteger(wire.kind === EntryKind.FOLDER ? wire.treeBytes : wire.sizeBytes),
    below:
      treeFolderCount === undefined
        ? undefined
        : {
            fileCount: safeInteger(wire.treeFileCount),
            folderCount: safeInteger(treeFolderCount),
            revision: safeInteger(treeRevision),
          },
    createdAtMs: safeInteger(wire.createdAtMs),
    modifiedAtMs: safeInteger(wire.modifiedAtMs),
    arrivedAtMs: safeInteger(wire.arrivedAtMs),
    revision: safeInteger(wire.revision),
    childCount: wire.childCount,
    trashedAtMs: safeInteger(wire.trashedAtMs),
    originParentId: safeInteger(wire.originParentId),
    versionId: safeInteger(wire.versionId),
    sha256: toHex(wire.sha256),
    unreadable: unreadableReason(wire.unreadable),
    ownerId: safeInteger(wire.ownerId),
    role: wire.role,
    isShared: wire.isShared,
    hasLink: wire.hasLink,
    locks: wire.locks.filter(({ isLapsed }) => !isLapsed),
  };
}

/** Returns `entry` with the totals of `other`, another copy of the same entry, if those are newer. */
export function withNewerTotals(entry: DriveEntry, other: DriveEntry | undefined): DriveEntry {
  const isNewer = other?.below !== undefined && other.below.revision > (entry.below?.revision ?? -1);
  return isNewer ? { ...entry, sizeBytes: other.sizeBytes, below: other.below } : entry;
}

/** "6.2 GB"; for a folder also "Empty", or "–" if its size is unknown. */
export function formatSize({ kind, sizeBytes, below }: DriveEntry): string {
  if (kind === "folder" && below === undefined) return "–";
  return below?.fileCount === 0 && below.folderCount === 0 ? "Empty" : formatBytes(sizeBytes);
}

let collator: Intl.Collator | undefined;

/** Approximates the server's order: folders first, then by name, with numbers in numeric order. */
export function compareEntries(left: DriveEntry, right: DriveEntry): number {
  if (left.kind !== right.kind) return left.kind === "folder" ? -1 : 1;
  collator ??= new Intl.Collator("en", { numeric: true, sensitivity: "base" });
  return (
    collator.compare(left.name, right.name) ||
    (left.name < right.name ? -1 : left.name > right.name ? 1 : left.id - right.id)
  );
}
