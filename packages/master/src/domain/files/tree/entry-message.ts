import { wireInteger } from "@holdfast/base";
import { EntryKind, Unreadable, type Entry } from "@holdfast/proto/model/v1/model";
import type { UsualFields } from "@holdfast/proto/packed-entries";
import type { Availability } from "../../cluster/chunks/availability.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, entryTable } from "./entries.ts";
import type { EntryRecord } from "./entry-record.ts";
import { etagOf } from "./etags.ts";
import { lockMessages } from "./locks.ts";
import { isGone } from "./lookup.ts";
import { ownerOf } from "./new-owners.ts";
import { noSums } from "./sums.ts";
import { folderSumsTable } from "./usage.ts";
import { readVersion } from "./versions.ts";

/** The message of an entry. Undefined when it does not exist or is being deleted. */
export function readWireEntry(tables: TableReader, entryId: number, markAbove = 0): Entry | undefined {
  const entry = tables.get(entryTable, [entryId]);
  return entry === undefined || entry.hiddenKey !== undefined || isGone(tables, entry)
    ? undefined
    : entryToWire(tables, entryId, entry, markAbove);
}

/** Converts an entry to its message. For `markAbove`, see `etagOf`. */
export function entryToWire(tables: TableReader, entryId: number, entry: EntryRecord, markAbove = 0): Entry {
  const arrivedAtMs = arrivalOf(tables, entry);
  const isFolder = entry.kind === entryKind.folder;
  const below = isFolder ? (tables.get(folderSumsTable, [entryId]) ?? noSums) : noSums;
  // Not by `create`, which takes several times as long. Every master does this for every change.
  return {
    $typeName: "holdfast.model.v1.Entry",
    entryId: wireInteger(entryId),
    parentId: wireInteger(entry.parentId),
    name: entry.name,
    kind: isFolder ? EntryKind.FOLDER : EntryKind.FILE,
    ownerId: wireInteger(ownerOf(tables, entry)),
    createdAtMs: wireInteger(entry.createdAtMs),
    modifiedAtMs: wireInteger(entry.modifiedAtMs === 0 ? arrivedAtMs : entry.modifiedAtMs),
    sizeBytes: wireInteger(entry.sizeBytes),
    sha256: entry.sha256,
    versionId: wireInteger(entry.versionId),
    revision: wireInteger(entry.revision),
    childCount: entry.childCount,
    trashedAtMs: wireInteger(entry.trashedAtMs),
    originParentId: wireInteger(entry.originParentId),
    arrivedAtMs: wireInteger(arrivedAtMs),
    treeFileCount: wireInteger(below.fileCount),
    treeBytes: wireInteger(below.bytes),
    treeFolderCount: isFolder ? wireInteger(below.folderCount) : undefined,
    treeRevision: isFolder ? wireInteger(entry.treeRevision ?? 0) : undefined,
    tag: etagOf(tables, entryId, entry, markAbove),
    clientChecksums: entry.clientChecksums,
    birthAtMs: entry.birthAtMs === undefined ? undefined : wireInteger(entry.birthAtMs),
    hasProperties: entry.hasProperties,
    unreadable: Unreadable.UNSPECIFIED,
    role: undefined,
    isShared: entry.shareCount === undefined ? undefined : true,
    hasLink: entry.linkCount === undefined ? undefined : true,
    locks: entry.hasLocks === true ? lockMessages(tables, entryId) : [],
  };
}

/**
 * What `entryToWire` would say of a file outside the trash, in half the time. Undefined for a folder, and for a file with
 * shares, links or locks.
 */
export function usualFileFields(
  tables: TableReader,
  entryId: number,
  entry: EntryRecord,
  { ownerId, role, markAbove }: Pick<UsualFields, "ownerId" | "role"> & { readonly markAbove: number | undefined },
): UsualFields | undefined {
  const isUsual =
    entry.kind === entryKind.file && (entry.shareCount ?? entry.linkCount ?? entry.hasLocks) === undefined;
  if (!isUsual) return undefined;
  const arrivedAtMs = arrivalOf(tables, entry);
  return {
    entryId,
    parentId: entry.parentId,
    name: entry.name,
    ownerId,
    createdAtMs: entry.createdAtMs,
    modifiedAtMs: entry.modifiedAtMs === 0 ? arrivedAtMs : entry.modifiedAtMs,
    arrivedAtMs,
    sizeBytes: entry.sizeBytes,
    sha256: entry.sha256,
    versionId: entry.versionId,
    revision: entry.revision,
    tag: etagOf(tables, entryId, entry, markAbove),
    clientChecksums: entry.clientChecksums,
    birthAtMs: entry.birthAtMs,
    hasProperties: entry.hasProperties,
    role,
  };
}

/** The message's value for an availability. */
export const unreadableToWire: Readonly<Record<Availability, Unreadable>> = {
  readable: Unreadable.UNSPECIFIED,
  away: Unreadable.AWAY,
  lost: Unreadable.LOST,
};

function arrivalOf(tables: TableReader, entry: EntryRecord): number {
  return arrivalInRow(entry) ?? readVersion(tables, entry.versionId)?.createdAtMs ?? entry.createdAtMs;
}

/** When the content was stored, if that is known without reading the version: the entry never changed, or holds it. */
export function arrivalInRow(entry: EntryRecord): number | undefined {
  const isKnown = entry.versionId === 0 || entry.changedAtMs === entry.createdAtMs || entry.onlyVersion !== undefined;
  return isKnown ? entry.createdAtMs : undefined;
}
