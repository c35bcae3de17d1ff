/** Searches the contents of a folder with a bounded number of reads. */
import { idsIn, orderedCount } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { sharedBySet } from "../../tree/access/shares.ts";
import { childrenSet, entryTable, hasSharesOrLinks } from "../../tree/entries/entries.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { ownersOf } from "../../tree/entries/new-owners.ts";
import { entryOf } from "../../tree/evolve-entries.ts";
import type { IdentifiedEntry } from "../../tree/past/past.ts";
import { holdsAnything } from "../../tree/places/children.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { folderSumsTable } from "../../tree/usage/usage.ts";

/** The most entries that `entriesWithin` reads. */
export const walkedEntriesMax = 1000;

/** Returns the number of files and folders below an entry. */
function countWithin(tables: TableReader, { entryId }: IdentifiedEntry): number {
  const { fileCount = 0, folderCount = 0 } = tables.get(folderSumsTable, [entryId]) ?? {};
  return fileCount + folderCount;
}

/** Returns an entry and everything below it, or undefined if it contains more than `walkedEntriesMax` entries. */
export function entriesWithin(tables: TableReader, top: IdentifiedEntry): readonly IdentifiedEntry[] | undefined {
  if (countWithin(tables, top) > walkedEntriesMax) return undefined;
  const all = [top];
  // The loop appends the children of each folder to `all`.
  for (const folder of all)
    if (folder.entry.childCount > 0)
      for (const entryId of idsIn(tables, childrenSet(folder.entryId)))
        all.push({ entryId, entry: entryOf(tables, entryId) });
  return all;
}

/** Returns the entries with shares or links in a subtree, or undefined if finding them would take too many reads. */
export function sharedWithin(
  tables: TableReader,
  { entryId, entry, ownerId }: LocatedEntry,
  rowsMax: number,
): readonly number[] | undefined {
  if (!holdsAnything(entry)) return hasSharesOrLinks(entry) ? [entryId] : [];
  const isSmall = countWithin(tables, { entryId, entry }) < orderedCount(tables, sharedBySet(ownerId));
  const walked = isSmall ? entriesWithin(tables, { entryId, entry }) : undefined;
  // The walk does not find the files that delete markers hide.
  if (walked?.every((one) => one.entry.hiddenCount === undefined) === true)
    return walked.flatMap((one) => (hasSharesOrLinks(one.entry) ? one.entryId : []));
  // The map remembers whether each visited folder is inside the subtree. Each walk up the tree stops at a known folder,
  // at the latest at the top of the subtree or at the parent of a root folder (id 0).
  const isWithin = new Map([
    [0, false],
    [entryId, true],
  ]);
  const foundIds: number[] = [];
  for (const storedId of ownersOf(tables, ownerId))
    for (const sharedId of firstIds(tables, sharedBySet(storedId), rowsMax)) {
      const visitedIds: number[] = [];
      let id = sharedId;
      for (; !isWithin.has(id); id = tables.get(entryTable, [id])?.parentId ?? 0) visitedIds.push(id);
      const verdict = isWithin.get(id) === true;
      for (const visitedId of visitedIds) isWithin.set(visitedId, verdict);
      if (isWithin.size >= rowsMax) return undefined;
      if (verdict) foundIds.push(sharedId);
    }
  return foundIds;
}
