import { HoldfastError } from "@holdfast/base";
import {
  GetCopyResponseSchema,
  ListVersionsResponseSchema,
  type GetCopyRequest,
  type GetCopyResponse,
  type ListVersionsRequest,
  type ListVersionsResponse,
} from "@holdfast/proto/master/v1/master";
import { usersTable } from "../../domain/accounts/users/state.ts";
import { folderCopyTable } from "../../domain/files/copy/state.ts";
import { entryKind } from "../../domain/files/entries/state.ts";
import { countedOlder, modificationTimeOf, versionsOf } from "../../domain/files/entries/versions.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { sumsOf } from "../../domain/files/usage/sums.ts";
import { messageOf } from "@holdfast/proto/plain";
import { readEntry } from "./entry-queries.ts";

/** A file's versions, newest first. */
export function listVersions(tables: TableReader, request: ListVersionsRequest): ListVersionsResponse {
  const { entry } = readEntry(tables, request);
  if (entry.kind !== entryKind.file)
    throw new HoldfastError("invalidArgument", "A folder has no versions; its files do.");
  const all = [...versionsOf(tables, entry)];
  const counted = new Set(countedOlder(all));
  const versions = all.toReversed().map((version) => ({
    ...version,
    modifiedAtMs: modificationTimeOf(version),
    arrivedAtMs: version.createdAtMs,
    // In earlier releases only the owner could store a version.
    authorEmail: tables.get(usersTable, [version.authorId ?? entry.ownerId])?.email ?? "",
    isCurrent: version.versionId === entry.versionId,
    isShared: version.versionId !== entry.versionId && !counted.has(version),
  }));
  return messageOf(ListVersionsResponseSchema, { versions });
}

/** How far the copy is that made a folder. */
export function getCopy(tables: TableReader, request: GetCopyRequest): GetCopyResponse {
  const { entryId, entry } = readEntry(tables, request);
  const copy = tables.get(folderCopyTable, [entryId]);
  if (copy !== undefined && copy.failure !== "")
    throw new HoldfastError(
      "precondition",
      `The copy "${entry.name}" is incomplete, because ${copy.failure}. The original is unchanged.`,
    );
  const { fileCount } = sumsOf(tables, entryId, entry);
  return messageOf(GetCopyResponseSchema, { isCopying: copy !== undefined, fileCount });
}
