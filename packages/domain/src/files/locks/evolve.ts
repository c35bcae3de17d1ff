import type { EvolveContext } from "../../kernel/evolve-context.ts";
import type { Tables } from "../../store/tables.ts";
import { isManual, ownLocks, writeLocks, type LockRecord } from "../../tree/access/locks.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { touchFolders } from "../../tree/entries/etags.ts";

/**
 * Replaces the locks of an entry. Sync clients list only the folders whose ETags have changed, so those ETags change
 * when a manual lock begins or ends. The file keeps its own ETag, because a new one would look like a conflicting edit.
 */
export function evolveLocks(
  tables: Tables,
  entryId: number,
  locks: readonly LockRecord[],
  context: EvolveContext,
): void {
  const hasChanged = manualHolderOf(ownLocks(tables, entryId)) !== manualHolderOf(locks);
  writeLocks(tables, entryId, locks);
  const entry = hasChanged ? tables.get(entryTable, [entryId]) : undefined;
  if (entry === undefined) return;
  // The ETag of "Shared with me" depends on the revisions of the files in it.
  tables.set(entryTable, [entryId], { ...entry, revision: context.index });
  touchFolders(tables, entry.parentId, context);
}

function manualHolderOf(locks: readonly LockRecord[]): number | undefined {
  return locks.find((lock) => isManual(lock) && !lock.isLapsed)?.holderId;
}
