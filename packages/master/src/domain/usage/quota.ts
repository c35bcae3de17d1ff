import { formatBytes, refused } from "@holdfast/base";
import { usersTable } from "../accounts/state.ts";
import type { Refusal } from "../decision.ts";
import { entryTable } from "../namespace/state.ts";
import type { TableReader } from "../tables.ts";
import { unfinishedTable } from "../uploads/state.ts";
import { trashSumsTable } from "./state.ts";
import { noSums, sumsOf } from "./sums.ts";

/** What an account stores: its files, their older versions, and its trash. Costs a few reads, however many they are. */
export function usedBytes(tables: TableReader, userId: number): number {
  const rootId = tables.get(usersTable, [userId])?.rootEntryId ?? 0;
  const root = tables.get(entryTable, [rootId]);
  const files = root === undefined ? noSums : sumsOf(tables, rootId, root);
  const trash = tables.get(trashSumsTable, [userId]) ?? noSums;
  return files.bytes + files.oldBytes + trash.bytes + trash.oldBytes;
}

/** The refusal when an account would exceed its quota with more bytes; otherwise undefined. */
export function quotaFault(
  tables: TableReader,
  userId: number,
  moreBytes: number,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const quotaBytes = tables.get(usersTable, [userId])?.quotaBytes ?? 0;
  if (quotaBytes === 0 || moreBytes <= 0) return undefined;
  const leftBytes = Math.max(0, quotaBytes - usedBytes(tables, userId));
  if (moreBytes <= leftBytes) return undefined;
  return refused({
    kind: "quotaExceeded",
    message: `This needs ${formatBytes(moreBytes)}, and ${formatBytes(leftBytes)} of this account's ${formatBytes(quotaBytes)} are left. It was not stored. Delete files or older versions and empty the trash, or ask an administrator for more.`,
  });
}

/**
 * The refusal when an account's unfinished uploads, besides `exceptBytes` of the one that asks, hold more than its quota;
 * otherwise undefined. They don't count as used, so that an abandoned attempt does not block the next one.
 */
export function unfinishedFault(
  tables: TableReader,
  userId: number,
  exceptBytes: number,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const quotaBytes = tables.get(usersTable, [userId])?.quotaBytes ?? 0;
  const heldBytes = (tables.get(unfinishedTable, [userId])?.bytes ?? 0) - exceptBytes;
  if (quotaBytes === 0 || heldBytes <= quotaBytes) return undefined;
  return refused({
    kind: "quotaExceeded",
    message: `Other unfinished uploads hold ${formatBytes(heldBytes)}, more than this account's ${formatBytes(quotaBytes)}. This one was not stored. Cancel them, or ask an administrator for more; they are dropped a week after they began.`,
  });
}
