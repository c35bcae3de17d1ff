/**
 * Remembers the paths that restricted folders have left, because clients know only paths and would create an open
 * folder there. A path is stored with the folder from which something departed, so it follows that folder's moves.
 */
import { includesRole, roles } from "@holdfast/base";
import { readCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { eachId, orderedIds } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { enumeration, flag, listOf, nested, record, text, uint } from "../../store/value-codec.ts";
import { childrenSet, entryKind, entryTable } from "../entries/entries.ts";
import { lineageOf, type NumberedEntry } from "../places/lookup.ts";
import { isShareSuspended } from "./held-shares.ts";
import { containsRestricted, hasRestrictedBelow } from "./restrictions.ts";
import { granteesSet, shareTable, type ShareRecord } from "./shares.ts";

/** The most subfolders that one departure examines, and the most paths that it leaves behind. */
export const examinedFoldersMax = 1000;
const departingPathsMax = 200;
/** A folder forgets its oldest paths beyond about this many bytes. */
const rowBytesMax = 128 * 1024;
const writersMax = 32;

export interface RestrictedPath {
  /** The names below the folder that stores the path, joined with slashes. */
  readonly path: string;
  /** The folder that was there. */
  readonly formerId: number;
  /** Set if that folder was open, but was too large to list the restricted paths in it. */
  readonly isSummary: boolean;
  /** The shares without an expiry date that allowed writing to it. They count once it has been deleted permanently. */
  readonly writers: readonly FormerWriter[];
}

interface FormerWriter extends Pick<ShareRecord, "role" | "grantedById"> {
  readonly granteeId: number;
  /** The value of `shareChangesCounter` at the time. The share no longer counts once that value has changed. */
  readonly changeCount: number;
}

/** Counts how often a grantee's shares of restricted folders and team folders were changed or removed. */
export function shareChangesCounter(granteeId: number): string {
  return `restrictedPaths:shareChanges:${granteeId}`;
}

/** Key: folder id. Every folder above a folder with a row has a row too, which may be empty. */
export const restrictedPathsTable = defineTable({
  name: "restrictedPaths",
  tag: 0xcd,
  keyParts: [idPart],
  value: record<{ readonly paths: readonly RestrictedPath[] }>({
    paths: listOf(
      nested<RestrictedPath>({
        path: text,
        formerId: uint,
        isSummary: flag,
        writers: listOf(
          nested<FormerWriter>({ granteeId: uint, role: enumeration(), grantedById: uint, changeCount: uint }),
        ),
      }),
    ),
  }),
});

/** Returns the paths that a folder stores, or undefined if neither it nor a folder below it has ever stored any. */
export function pathsStoredIn(tables: TableReader, folderId: number): readonly RestrictedPath[] | undefined {
  return tables.get(restrictedPathsTable, [folderId])?.paths;
}

/** Returns whether a folder leaves any restricted path behind when it departs. */
export function leadsToRestricted(tables: TableReader, folder: NumberedEntry): boolean {
  const { entryId, kind } = folder;
  if (kind !== entryKind.folder) return false;
  return containsRestricted(tables, { entryId, entry: folder }) || pathsStoredIn(tables, entryId) !== undefined;
}

/** Returns the restricted paths that a departing folder leaves behind. Each begins with the folder's name. */
export function pathsLeftBy(tables: TableReader, top: NumberedEntry): readonly RestrictedPath[] {
  const paths: RestrictedPath[] = [];
  const pending = leadsToRestricted(tables, top) ? [{ folder: top, path: top.name }] : [];
  let examinedCount = 0;
  const summary = () => [{ ...restrictedPathOf(tables, top, top.name), isSummary: top.isRestricted !== true }];
  for (const { folder, path } of pending) {
    const stored = pathsStoredIn(tables, folder.entryId);
    paths.push(...(stored ?? []).map((one) => ({ ...one, path: `${path}/${one.path}` })));
    if (folder.isRestricted === true) paths.push(restrictedPathOf(tables, folder, path));
    if (paths.length > departingPathsMax) return summary();
    if (stored === undefined && !hasRestrictedBelow(tables, folder.entryId)) continue;
    for (const entryId of eachId(tables, childrenSet(folder.entryId))) {
      const entry = tables.get(entryTable, [entryId]);
      // Folders sort before files.
      if (entry?.kind !== entryKind.folder) break;
      if (++examinedCount > examinedFoldersMax) return summary();
      const child = { ...entry, entryId };
      if (leadsToRestricted(tables, child)) pending.push({ folder: child, path: `${path}/${child.name}` });
    }
  }
  return paths;
}

function restrictedPathOf(tables: TableReader, { entryId, isRestricted }: NumberedEntry, path: string): RestrictedPath {
  const limit = isRestricted === true ? writersMax : 0;
  const writers = orderedIds(tables, granteesSet(entryId), { offset: 0, limit }).flatMap((granteeId) => {
    const share = writingShare(tables, entryId, granteeId);
    if (share === undefined || share.expiresAtMs !== undefined) return [];
    const changeCount = readCounter(tables, shareChangesCounter(granteeId));
    return [{ granteeId, role: share.role, grantedById: share.grantedById, changeCount }];
  });
  return { path, formerId: entryId, isSummary: false, writers };
}

/** Returns a grantee's share of a folder, if it allows writing and does not depend on an editor's invitation. */
export function writingShare(tables: TableReader, entryId: number, granteeId: number): ShareRecord | undefined {
  const share = tables.get(shareTable, [entryId, granteeId]);
  if (share === undefined || share.isByEditor === true || isShareSuspended(tables, entryId, share)) return undefined;
  return includesRole(share.role, roles.editor) ? share : undefined;
}

/** Stores the restricted paths that a folder leaves behind in its parent. */
export function rememberPaths(tables: Tables, departing: NumberedEntry): void {
  storePaths(tables, departing.parentId, pathsLeftBy(tables, departing));
}

/** Adds restricted paths to those that a folder stores. */
export function storePaths(tables: Tables, parentId: number, added: readonly RestrictedPath[]): void {
  if (added.length === 0) return;
  const all = [...(pathsStoredIn(tables, parentId) ?? []), ...added];
  const unseen = new Set(all.map(({ path }) => path));
  let bytes = 0;
  const kept = all
    .toReversed()
    .filter(({ path }) => unseen.delete(path))
    .filter(({ path, writers }) => (bytes += path.length + 8 * (1 + 2 * writers.length)) <= rowBytesMax);
  markAncestors(tables, parentId);
  tables.set(restrictedPathsTable, [parentId], { paths: kept.reverse() });
}

/** Gives a folder and the folders above it a row, so that their departures find the paths that are stored below. */
export function markAncestors(tables: Tables, folderId: number): void {
  for (const { entryId } of lineageOf(tables, folderId)) {
    if (pathsStoredIn(tables, entryId) !== undefined) return;
    tables.set(restrictedPathsTable, [entryId], { paths: [] });
  }
}

/** Forgets that a folder's present path was restricted. */
export function forgetPath(tables: Tables, folderId: number): void {
  let path = "";
  for (const { parentId, name } of lineageOf(tables, folderId)) {
    path = path === "" ? name : `${name}/${path}`;
    const stored = pathsStoredIn(tables, parentId) ?? [];
    const paths = stored.filter((one) => one.path !== path);
    if (paths.length < stored.length) tables.set(restrictedPathsTable, [parentId], { paths });
  }
}
