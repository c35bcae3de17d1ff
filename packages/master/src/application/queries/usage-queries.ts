import { create } from "@bufbuild/protobuf";
import { asAccount, compareBytes, HoldfastError, mayUseOwn } from "@holdfast/base";
import {
  AccountLimitsSchema,
  CommitFileSchema,
  GetArchiveResponseSchema,
  GetUsageResponseSchema,
  LargeEntrySchema,
  ListLargestResponseSchema,
  type GetArchiveRequest,
  type GetArchiveResponse,
  type GetUsageRequest,
  type GetUsageResponse,
  type LargeEntry,
  type ListLargestRequest,
  type ListLargestResponse,
} from "@holdfast/proto/master/v1/master";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { findAlive, findAliveFolder } from "../../domain/files/entries/access.ts";
import { usersTable, type UserRecord } from "../../domain/accounts/users/state.ts";
import { archiveTable } from "../../domain/files/zip/state.ts";
import { findOutcome } from "../../domain/kernel/dedup.ts";
import { plannedQuotaFault } from "../../domain/files/entries/decide-commit.ts";
import { ownersOf } from "../../domain/files/entries/heirs.ts";
import { childrenSet, entryKind, entryTable, type EntryRecord } from "../../domain/files/entries/state.ts";
import { orderedPage } from "../../domain/store/ordered-index.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { idAtEnd } from "../../domain/store/time-key.ts";
import { limitsOf } from "../../domain/files/usage/limits.ts";
import { largeFilesSet, trashSumsTable } from "../../domain/files/usage/state.ts";
import { noSums, sumsOf } from "../../domain/files/usage/sums.ts";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { writerFromWire } from "../../wire/command.ts";
import { entryToWire } from "../../domain/files/entries/entry-message.ts";
import { pageLimit, requestInteger } from "../../domain/kernel/request.ts";
import { absent } from "./entry-queries.ts";

const largestLimits = { whenZero: 50, max: 200 } as const;
/** Files or folders read for one answer; those in the trash are read and skipped. */
const looksMax = 5000;

/** Storage used by an account. Costs a few reads, however many files there are. */
export function getUsage(
  tables: TableReader,
  request: GetUsageRequest,
  cluster: { readonly index: bigint; readonly nowMs: number; readonly freeBytes: number },
): GetUsageResponse {
  const userId = requestInteger(request.userId, "user_id");
  const user = userOf(tables, userId);
  const { rootEntryId: rootId, quotaBytes } = user;
  requireQuota(tables, request, cluster.nowMs);
  const root = tables.get(entryTable, [rootId]);
  const files = root === undefined ? noSums : sumsOf(tables, rootId, root);
  const trash = tables.get(trashSumsTable, [userId]) ?? noSums;
  return create(GetUsageResponseSchema, {
    files: { fileCount: BigInt(files.fileCount), bytes: BigInt(files.bytes) },
    oldVersions: { bytes: BigInt(files.oldBytes) },
    trash: { fileCount: BigInt(trash.fileCount), bytes: BigInt(trash.bytes + trash.oldBytes) },
    freeBytes: BigInt(cluster.freeBytes),
    quotaBytes: BigInt(quotaBytes),
    limits: messageOf(AccountLimitsSchema, limitsOf(tables, userId, user)),
    index: cluster.index,
  });
}

function requireQuota(tables: TableReader, request: GetUsageRequest, atMs: number): void {
  const { plannedFile, plannedRequestId } = request;
  if (plannedFile === undefined || findOutcome(tables, plannedRequestId) !== undefined) return;
  const file = plainOf(CommitFileSchema, plannedFile);
  const parent = findAliveFolder(tables, file.parentId, file.userId);
  const writer = writerFromWire(request.plannedWithinFolderId, request.plannedAppPasswordId);
  const fault = parent.ok ? plannedQuotaFault(tables, parent.value.ownerId, file, { atMs, writer }) : undefined;
  if (fault !== undefined) throw new HoldfastError(fault.error.kind, fault.error.message);
}

/** The largest files or folders of an account, without those in its trash. */
export function listLargest(tables: TableReader, request: ListLargestRequest, index: bigint): ListLargestResponse {
  const userId = requestInteger(request.userId, "user_id");
  const limit = pageLimit(request.limit, largestLimits);
  const found =
    request.kind === EntryKind.FOLDER
      ? largestFolders(tables, userOf(tables, userId).rootEntryId)
      : largestFiles(tables, userId);
  const entries: LargeEntry[] = [];
  for (const entryId of found) {
    const entry = tables.get(entryTable, [entryId]);
    if (entry !== undefined) entries.push(largeEntry(tables, entryId, entry));
    if (entries.length === limit) break;
  }
  return create(ListLargestResponseSchema, { entries, index });
}

/** The contents of a zip file that is being downloaded. */
export function getArchive(tables: TableReader, request: GetArchiveRequest, nowMs: number): GetArchiveResponse {
  const archive = /^[0-9a-f]{32}$/.test(request.archiveId) ? tables.get(archiveTable, [request.archiveId]) : undefined;
  const userId = requestInteger(request.userId, "user_id");
  if (archive === undefined || !mayUseOwn(userId, "read", archive.ownerId) || archive.expiresAtMs <= nowMs)
    throw absent("The archive");
  return create(GetArchiveResponseSchema, { manifest: archive.manifest, expiresAtMs: BigInt(archive.expiresAtMs) });
}

function userOf(tables: TableReader, userId: number): UserRecord {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) throw absent("The account");
  return user;
}

function* largestFiles(tables: TableReader, userId: number): Generator<number, void, undefined> {
  const keys = [...ownersOf(tables, userId)].flatMap((ownerId) =>
    orderedPage(tables, largeFilesSet(ownerId), { offset: 0, limit: looksMax }),
  );
  for (const key of keys.toSorted(compareBytes).slice(0, looksMax)) {
    const entryId = idAtEnd(key);
    if (findAlive(tables, entryId, asAccount(userId), "read").ok) yield entryId;
  }
}

/** Searches from the root: no folder is larger than its parent. */
function* largestFolders(tables: TableReader, rootId: number): Generator<number, void, undefined> {
  let candidates = foldersIn(tables, rootId);
  for (let looks = 0; looks < looksMax && candidates.length > 0; looks++) {
    const largest = candidates.reduce((one, other) => (other.bytes > one.bytes ? other : one));
    yield largest.entryId;
    candidates = candidates.filter((one) => one !== largest).concat(foldersIn(tables, largest.entryId));
  }
}

interface SizedFolder {
  readonly entryId: number;
  readonly bytes: number;
}

/** Subfolders with files in them. In a folder's order the subfolders come first. */
function foldersIn(tables: TableReader, folderId: number): readonly SizedFolder[] {
  const folders: SizedFolder[] = [];
  for (const key of orderedPage(tables, childrenSet(folderId), { offset: 0, limit: looksMax })) {
    const entryId = idAtEnd(key);
    const entry = tables.get(entryTable, [entryId]);
    if (entry?.kind !== entryKind.folder) break;
    const { bytes, oldBytes } = sumsOf(tables, entryId, entry);
    if (bytes + oldBytes > 0) folders.push({ entryId, bytes: bytes + oldBytes });
  }
  return folders;
}

function largeEntry(tables: TableReader, entryId: number, entry: EntryRecord): LargeEntry {
  const { bytes, oldBytes } = sumsOf(tables, entryId, entry);
  const names: string[] = [];
  for (let id = entry.parentId; id !== 0;) {
    const folder = tables.get(entryTable, [id]);
    if (folder === undefined) break;
    if (folder.parentId !== 0) names.unshift(folder.name);
    id = folder.parentId;
  }
  return create(LargeEntrySchema, {
    entry: entryToWire(tables, entryId, entry),
    bytes: BigInt(bytes + oldBytes),
    oldVersionBytes: BigInt(oldBytes),
    folderPath: `/${names.join("/")}`,
  });
}
