import { safeInteger, toHex, unreadableReason, type UnreadableReason } from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";

/** A file or folder. Immutable; a change creates a new object. */
export interface DriveEntry {
  readonly id: number;
  /** 0 for the root. */
  readonly parentId: number;
  /** Empty for the root. */
  readonly name: string;
  readonly kind: "folder" | "file";
  readonly sizeBytes: number;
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
  /** Hex; empty if unknown. */
  readonly sha256: string;
  /** Set if the content can't be read. */
  readonly unreadable?: UnreadableReason | undefined;
}

export function entryFromWire(wire: Entry): DriveEntry {
  return {
    id: safeInteger(wire.entryId),
    parentId: safeInteger(wire.parentId),
    name: wire.name,
    kind: wire.kind === EntryKind.FOLDER ? "folder" : "file",
    sizeBytes: safeInteger(wire.sizeBytes),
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
  };
}

const collator = new Intl.Collator("en", { numeric: true, sensitivity: "base" });

/** Approximates the server's order: folders first, then by name, with numbers in numeric order. */
export function compareEntries(left: DriveEntry, right: DriveEntry): number {
  if (left.kind !== right.kind) return left.kind === "folder" ? -1 : 1;
  return (
    collator.compare(left.name, right.name) ||
    (left.name < right.name ? -1 : left.name > right.name ? 1 : left.id - right.id)
  );
}
