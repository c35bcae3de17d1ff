import { distinctBytesFormat, refused } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import { readCounter } from "../../kernel/state.ts";
import { usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { uploadExpirySet, uploadMetadataTable, uploadsOfUserSet } from "./upload-tables.ts";
import { folderSumsTable, trashSumsTable } from "./usage.ts";

/**
 * By default an account may have an entry for each kB of its quota, within these bounds. An empty file counts for no
 * quota, but takes room on every master.
 */
const defaultEntries = { quotaBytesEach: 1000, min: 1000, max: 5_000_000 } as const;
/** An account may have 1 kB of metadata for each file or folder that it may have, and at least 1 MB. */
const metadataAllowance = { bytesEach: 1000, bytesMin: 1_000_000 } as const;
const defaultUploadsMax = 1000;
/** While the cluster has this many unfinished uploads, each account may only have `assuredUploads`. */
export const clusterUploadsMax = 100_000;
const assuredUploads = 16;

/** How to find unfinished uploads; the end of a sentence that begins with "Cancel them". */
export const whereUploadsAre = 'on the Storage page or with "holdfast uploads ls" and "holdfast uploads cancel"';

/** See `holdfast.master.v1.AccountLimits`. */
export interface AccountLimits {
  readonly entryCount: number;
  readonly entriesMax: number;
  readonly uploadCount: number;
  readonly uploadsMax: number;
  readonly metadataBytes: number;
  readonly metadataBytesMax: number;
}

type Refused = { readonly ok: false; readonly error: Refusal };

/** What an account has and may have. Costs a few reads, however much that is. */
export function limitsOf(tables: TableReader, userId: number, user: UserRecord): AccountLimits {
  return {
    entryCount: entryCountOf(tables, userId, user),
    entriesMax: entriesMaxOf(user),
    uploadCount: orderedCount(tables, uploadsOfUserSet(userId)),
    uploadsMax: uploadsMaxOf(user),
    metadataBytes: metadataBytesOf(tables, userId),
    metadataBytesMax: metadataBytesMaxOf(user),
  };
}

/** The refusal if an account would have too many files and folders with `moreCount` new ones; otherwise undefined. */
export function checkEntryLimit(tables: TableReader, userId: number, moreCount: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) return undefined;
  const entriesMax = entriesMaxOf(user);
  // No account has more entries than the cluster has issued ids, which spares most uploads the counting.
  if (readCounter(tables, "id:entry") + moreCount <= entriesMax) return undefined;
  const entryCount = entryCountOf(tables, userId, user);
  if (entryCount + moreCount <= entriesMax) return undefined;
  const has = entryCount === entriesMax ? "has reached that" : `has ${entryCount}`;
  const needs = moreCount === 1 ? "" : `, and this needs ${moreCount} more`;
  return refused({
    kind: "quotaExceeded",
    accountId: userId,
    message: `This account may have ${entriesMax} files and folders, with those in the trash. It ${has}${needs}. Nothing was added. Delete some and empty the trash, or ask an administrator for a higher limit.`,
  });
}

/**
 * The refusal if a bucket of this account may not get another delete marker; otherwise undefined. `hiddenCount`: its markers
 * and the files below them, which are in no sum of entries.
 */
export function checkMarkerLimit(tables: TableReader, userId: number, hiddenCount: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined || hiddenCount < entriesMaxOf(user)) return undefined;
  return refused({
    kind: "quotaExceeded",
    accountId: userId,
    message: `This bucket may have ${entriesMaxOf(user)} delete markers and deleted objects. Nothing was deleted. Delete some by their version ids, or ask an administrator for a higher limit.`,
  });
}

/** The refusal if an account has no room for `moreBytes` of metadata; otherwise undefined. */
export function checkMetadataLimit(tables: TableReader, userId: number, moreBytes: number): Refused | undefined {
  const user = moreBytes > 0 ? tables.get(usersTable, [userId]) : undefined;
  if (user === undefined) return undefined;
  const [usedBytes, bytesMax] = [metadataBytesOf(tables, userId), metadataBytesMaxOf(user)];
  if (usedBytes + moreBytes <= bytesMax) return undefined;
  const format = distinctBytesFormat([moreBytes, usedBytes, bytesMax]);
  return refused({
    kind: "quotaExceeded",
    accountId: userId,
    message: `This needs ${format(moreBytes)} of metadata, and the account already uses ${format(usedBytes)} of its ${format(bytesMax)}. Nothing was changed. Metadata includes custom properties, S3 tags, older versions, shares and links. Free some on the Storage page or with "holdfast metadata ls", or ask an administrator for a higher limit of files and folders.`,
  });
}

/** The refusal if the unfinished uploads of an account have no room for more metadata; otherwise undefined. */
export function checkUploadMetadata(tables: TableReader, userId: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  const heldBytes = tables.get(uploadMetadataTable, [userId])?.bytes ?? 0;
  if (user === undefined || heldBytes < metadataBytesMaxOf(user)) return undefined;
  return refused({
    kind: "quotaExceeded",
    message: `The unfinished uploads of this account have too many parts or too much metadata. This was not stored. Use larger parts, or cancel some uploads ${whereUploadsAre}.`,
  });
}

/** The refusal if an account may not begin another upload in parts; otherwise undefined. */
export function checkUploadLimit(tables: TableReader, userId: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) return undefined;
  const { uploadCount, uploadsMax } = limitsOf(tables, userId, user);
  const isCrowded = uploadCount >= assuredUploads && orderedCount(tables, uploadExpirySet) >= clusterUploadsMax;
  if (uploadCount < uploadsMax && !isCrowded) return checkUploadMetadata(tables, userId);
  const why = uploadCount < uploadsMax ? "the cluster has no room for more" : "may not have more";
  return refused({
    kind: "quotaExceeded",
    message: `This account has ${uploadCount} unfinished upload${uploadCount === 1 ? "" : "s"}, and ${why}. This one was not begun. Cancel some ${whereUploadsAre}.`,
  });
}

/** How many unfinished uploads an account may have. Those of its links are counted separately. */
export function uploadsMaxOf({ uploadsMax }: UserRecord): number {
  return uploadsMax || defaultUploadsMax;
}

/** How many files and folders an account may have. */
export function entriesMaxOf({ entriesMax, quotaBytes }: UserRecord): number {
  if (entriesMax > 0) return entriesMax;
  const { quotaBytesEach, min, max } = defaultEntries;
  return quotaBytes === 0 ? max : Math.min(max, Math.max(min, Math.floor(quotaBytes / quotaBytesEach)));
}

/** How many bytes of metadata an account may have. Its unfinished uploads may have as many again. */
export function metadataBytesMaxOf(user: UserRecord): number {
  return Math.max(metadataAllowance.bytesMin, Math.min(entriesMaxOf(user) * metadataAllowance.bytesEach, 2 ** 52));
}

/** The metadata of an account's files and folders in bytes, including the trash. */
export function metadataBytesOf(tables: TableReader, userId: number): number {
  const rootId = tables.get(usersTable, [userId])?.rootEntryId ?? 0;
  const inFolders = tables.get(folderSumsTable, [rootId])?.metadataBytes ?? 0;
  return inFolders + (tables.get(trashSumsTable, [userId])?.metadataBytes ?? 0);
}

function entryCountOf(tables: TableReader, userId: number, { rootEntryId }: UserRecord): number {
  const sums = [tables.get(folderSumsTable, [rootEntryId]), tables.get(trashSumsTable, [userId])];
  return sums.reduce((count, one) => count + (one === undefined ? 0 : one.fileCount + one.folderCount), 0);
}
