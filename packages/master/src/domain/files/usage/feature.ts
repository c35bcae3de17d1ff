import { create } from "@bufbuild/protobuf";
import { compareBytes, type AccountPrincipal } from "@holdfast/base";
import { CommitFileSchema } from "@holdfast/proto/master/v1/content";
import {
  AccountLimitsSchema,
  GetUsageBreakdownResponseSchema,
  GetUsageResponseSchema,
  LargeEntrySchema,
  ListLargestResponseSchema,
  type GetUsageRequest,
  type GetUsageResponse,
  type LargeEntry,
  type ListLargestRequest,
  type ListLargestResponse,
} from "@holdfast/proto/master/v1/usage";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { findOutcome } from "../../kernel/dedup.ts";
import { defineQuery, type QueryContext } from "../../kernel/feature.ts";
import { absent, queryError, refusalFor } from "../../kernel/refusals.ts";
import { pageLimit } from "../../kernel/request.ts";
import { optional, ownAccount, wholeAccount } from "../../kernel/resources.ts";
import { idFloorCounter, readCounter } from "../../kernel/state.ts";
import { usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { checkPlannedQuota } from "../changes/commit.ts";
import { accessToPut } from "../changes/object-access.ts";
import { checkConditionsAt } from "../changes/object-conditions.ts";
import { checkPlannedFile } from "../locks/judge.ts";
import { aliveEntry, fileDestination, idOrPath, ownView, type Destination, type View } from "../tree/access.ts";
import { limitsOf } from "../tree/account-limits.ts";
import { childrenSet, entryKind, entryTable } from "../tree/entries.ts";
import { entryToWire } from "../tree/entry-message.ts";
import type { EntryRecord } from "../tree/entry-record.ts";
import { ownersOf } from "../tree/new-owners.ts";
import { noSums, sumsOf } from "../tree/sums.ts";
import { largeFilesSet, trashSumsTable } from "../tree/usage.ts";
import { countOlderVersions } from "../versions/purge-older.ts";
import { usageByExtension } from "./by-extension.ts";
import { listMetadata } from "./list-metadata.ts";

const largestLimits = { whenZero: 50, max: 200 } as const;
/** Files or folders read for one answer; those in the trash are read and skipped. */
const visitsMax = 5000;

interface UsageContext extends QueryContext {
  readonly account: AccountPrincipal;
  /** Of the planned file, if it can go there. */
  readonly target: Destination | undefined;
}

/** Storage used by an account. Costs a few reads, however many files there are. */
function getUsage(tables: TableReader, request: GetUsageRequest, context: UsageContext): GetUsageResponse {
  const { userId } = context.account;
  const user = userOf(tables, userId);
  const { rootEntryId: rootId, quotaBytes } = user;
  requireQuota(tables, request, context);
  const root = tables.get(entryTable, [rootId]);
  const files = root === undefined ? noSums : sumsOf(tables, rootId, root);
  const trash = tables.get(trashSumsTable, [userId]) ?? noSums;
  const idFloor = readCounter(tables, idFloorCounter);
  return create(GetUsageResponseSchema, {
    ...(idFloor > 0 && { idFloor: BigInt(idFloor) }),
    files: { fileCount: BigInt(files.fileCount), bytes: BigInt(files.bytes) },
    oldVersions: { bytes: BigInt(files.oldBytes) },
    trash: { fileCount: BigInt(trash.fileCount), bytes: BigInt(trash.bytes + trash.oldBytes) },
    freeBytes: BigInt(context.freeBytes(tables)),
    quotaBytes: BigInt(quotaBytes),
    limits: messageOf(AccountLimitsSchema, limitsOf(tables, userId, user)),
    index: context.index,
  });
}

function requireQuota(tables: TableReader, request: GetUsageRequest, { account, target, nowMs }: UsageContext): void {
  const { plannedFile, plannedRequestId } = request;
  if (plannedFile === undefined || target === undefined || findOutcome(tables, plannedRequestId) !== undefined) return;
  // In a folder that is yet to be made, no file is replaced.
  const parentId = target.missingNames.length === 0 ? target.folder.entryId : 0;
  const file = { ...plainOf(CommitFileSchema, plannedFile), parentId, name: target.fileName ?? plannedFile.name };
  const problem =
    checkConditionsAt(tables, target, file.object?.conditions) ??
    checkPlannedFile(tables, file, { principal: account, atMs: nowMs }) ??
    checkPlannedQuota(tables, target.folder.ownerId, file, { atMs: nowMs, writer: account });
  if (problem !== undefined) throw queryError(refusalFor(account, problem.error));
}

/** The largest files or folders of an account, without those in its trash. */
function listLargest(
  tables: TableReader,
  request: ListLargestRequest,
  { account, view, index }: QueryContext & { readonly account: AccountPrincipal; readonly view: View },
): ListLargestResponse {
  const { userId } = account;
  const limit = pageLimit(request.limit, largestLimits);
  const found =
    request.kind === EntryKind.FOLDER
      ? largestFolders(tables, userOf(tables, userId).rootEntryId)
      : largestFiles(tables, userId, view);
  const entries: LargeEntry[] = [];
  for (const entryId of found) {
    const entry = tables.get(entryTable, [entryId]);
    if (entry !== undefined) entries.push(largeEntry(tables, entryId, entry));
    if (entries.length === limit) break;
  }
  // Files are found by their current size, but told with their older versions.
  entries.sort((one, other) => Number(other.bytes - one.bytes));
  return create(ListLargestResponseSchema, { entries, index });
}

function userOf(tables: TableReader, userId: number): UserRecord {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) throw absent("account");
  return user;
}

function* largestFiles(tables: TableReader, userId: number, view: View): Generator<number, void, undefined> {
  const keys = [...ownersOf(tables, userId)].flatMap((ownerId) =>
    orderedPage(tables, largeFilesSet(ownerId), { offset: 0, limit: visitsMax }),
  );
  for (const key of keys.toSorted(compareBytes).slice(0, visitsMax)) {
    const entryId = idAtEnd(key);
    if (view.find(entryId)?.ownerId === userId) yield entryId;
  }
}

/** Searches from the root: no folder is larger than its parent. */
function* largestFolders(tables: TableReader, rootId: number): Generator<number, void, undefined> {
  let candidates = foldersIn(tables, rootId);
  for (let looks = 0; looks < visitsMax && candidates.length > 0; looks++) {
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
  for (const key of orderedPage(tables, childrenSet(folderId), { offset: 0, limit: visitsMax })) {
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

/** What an account stores. */
export const usageFeature = [
  defineQuery("getUsage", {
    access: ({ plannedFile: file }) => ({
      account: ownAccount,
      target:
        file?.object === undefined
          ? optional(file && fileDestination(plainOf(CommitFileSchema, file)))
          : accessToPut(file.object).target,
    }),
    answer: getUsage,
    files: "none",
  }),
  defineQuery("getUsageBreakdown", {
    access: () => ({ account: wholeAccount, view: ownView }),
    *answer(tables, _request, { account: { userId }, view, nowMs }) {
      const byExtension = yield* usageByExtension(tables, userId, view);
      const olderVersions = yield* countOlderVersions(tables, { userId, view, nowMs });
      return messageOf(GetUsageBreakdownResponseSchema, { ...byExtension, olderVersions });
    },
    files: "none",
  }),
  defineQuery("listMetadata", {
    access: ({ entryId }) => ({
      top: aliveEntry("share", idOrPath(entryId, entryId === 0n ? "/" : undefined)),
      view: ownView,
    }),
    answer: listMetadata,
    files: "none",
  }),
  defineQuery("listLargest", {
    access: () => ({ account: wholeAccount, view: ownView }),
    answer: listLargest,
    files: "none",
  }),
];
