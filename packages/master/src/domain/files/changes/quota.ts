import { distinctBytesFormat, formatBytes, refused } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { whereUploadsAre } from "../tree/account-limits.ts";
import { addSums, noSums } from "../tree/sums.ts";
import { unfinishedTable } from "../tree/upload-tables.ts";
import { folderSumsTable, trashSumsTable, type SumsRecord, type Writer } from "../tree/usage.ts";

/** What an account stores: its files, their older versions, and its trash. Costs a few reads, however many they are. */
export function usedBytes(tables: TableReader, userId: number): number {
  const { bytes, oldBytes } = accountSums(tables, userId);
  return bytes + oldBytes;
}

/** The part of `usedBytes` that older versions hold, also those in the trash. */
export function olderVersionBytes(tables: TableReader, userId: number): number {
  return accountSums(tables, userId).oldBytes;
}

function accountSums(tables: TableReader, userId: number): SumsRecord {
  const rootId = tables.get(usersTable, [userId])?.rootEntryId ?? 0;
  return addSums(tables.get(folderSumsTable, [rootId]) ?? noSums, tables.get(trashSumsTable, [userId]) ?? noSums);
}

/** How much more an account stores than it may. Negative while there is room, and -Infinity without a quota. */
export function bytesOverQuota(tables: TableReader, userId: number): number {
  const quotaBytes = tables.get(usersTable, [userId])?.quotaBytes ?? 0;
  return quotaBytes === 0 ? -Infinity : usedBytes(tables, userId) - quotaBytes;
}

/** Whether an account has room for more bytes as it is. What adds nothing always fits. */
export function fitsQuota(tables: TableReader, userId: number, moreBytes: number): boolean {
  return moreBytes <= 0 || bytesOverQuota(tables, userId) + moreBytes <= 0;
}

/** Bytes for which an account has no room. */
export interface Shortage {
  readonly ownerId: number;
  readonly moreBytes: number;
  /** Absent for the copy of a folder, to which no version gives way. */
  readonly writer?: Writer | undefined;
}

/** The refusal of a shortage. No two numbers in it are equal, because they would read like a mistake. */
export function quotaRefusal(
  tables: TableReader,
  { ownerId, moreBytes, writer }: Shortage,
): { readonly ok: false; readonly error: Refusal } {
  const quotaBytes = tables.get(usersTable, [ownerId])?.quotaBytes ?? 0;
  const leftBytes = Math.max(0, -bytesOverQuota(tables, ownerId));
  const folderId = writer?.folderId ?? 0;
  const heldBytes =
    folderId === 0 ? olderVersionBytes(tables, ownerId) : (tables.get(folderSumsTable, [folderId])?.oldBytes ?? 0);
  const format = distinctBytesFormat([moreBytes, leftBytes, quotaBytes, heldBytes]);
  const needed = moreBytes === quotaBytes ? "the whole quota" : format(moreBytes);
  const quota = `this account's ${format(quotaBytes)}`;
  const leftInWords = new Map([
    [0, `nothing of ${quota} is left`],
    [quotaBytes, `that is more than ${quota}`],
  ]);
  const left = leftInWords.get(leftBytes) ?? `${format(leftBytes)} of ${quota} are left`;
  const heldInWords = new Map([
    [moreBytes, "as much as this needs"],
    [leftBytes, "as much as is left"],
    [quotaBytes, "the whole quota"],
  ]);
  const held = heldInWords.get(heldBytes) ?? format(heldBytes);
  const advice =
    trashAdvice(tables, ownerId, moreBytes) ??
    (heldBytes === 0
      ? "Delete files and empty the trash"
      : `Older versions hold ${held}${whyVersionsStay(writer)}. Delete versions or files and empty the trash`);
  return refused({
    kind: "quotaExceeded",
    accountId: ownerId,
    message: `This needs ${needed}, and ${left}. It was not stored. ${advice}, or ask an administrator for more.`,
  });
}

/** The advice if emptying the trash would make enough room; otherwise undefined. */
function trashAdvice(tables: TableReader, ownerId: number, moreBytes: number): string | undefined {
  const { bytes, oldBytes } = tables.get(trashSumsTable, [ownerId]) ?? noSums;
  if (bytes + oldBytes === 0 || bytesOverQuota(tables, ownerId) + moreBytes > bytes + oldBytes) return undefined;
  return `Deleted files in the trash still use ${formatBytes(bytes + oldBytes)}. Empty the trash, give your backup app an app password that bypasses the trash`;
}

function whyVersionsStay(writer: Writer | undefined): string {
  if (writer === undefined) return "";
  return writer.appPasswordId === undefined
    ? ", and not enough of that can give way: pinned versions stay, and for a month the last of each day"
    : ", and this app password may not remove enough of them";
}

/**
 * The refusal when an account's unfinished uploads, besides `exceptBytes` of the one that asks, hold more than its quota
 * and than that of the owner of the upload's folder; otherwise undefined. They don't count as used, so that an abandoned attempt does not block the next one.
 */
export function checkUnfinishedUploads(
  tables: TableReader,
  { userId, ownerId }: { readonly userId: number; readonly ownerId: number },
  exceptBytes: number,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const quotaBytes = tables.get(usersTable, [userId])?.quotaBytes ?? 0;
  const heldBytes = (tables.get(unfinishedTable, [userId])?.bytes ?? 0) - exceptBytes;
  const fits = (id: number) => heldBytes <= (tables.get(usersTable, [id])?.quotaBytes || Infinity);
  if (fits(userId) || fits(ownerId)) return undefined;
  const format = distinctBytesFormat([heldBytes, quotaBytes]);
  return refused({
    kind: "quotaExceeded",
    message: `Other unfinished uploads hold ${format(heldBytes)}, more than this account's ${format(quotaBytes)}. This one was not stored. Cancel them ${whereUploadsAre}, or ask an administrator for more; they are dropped a week after they began.`,
  });
}
