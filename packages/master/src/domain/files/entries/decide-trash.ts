import { ok, type AccountPrincipal } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { MayDraft, SparesFolders } from "../../kernel/feature.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import type { Destination, EntryRef } from "./access.ts";
import { checkEtag, chooseName } from "./decide.ts";
import { entryKind, type EntryRecord } from "./entry-record.ts";
import type { LocatedEntry } from "./locate.ts";
import { checkDepth, lineageOf } from "./lookup.ts";
import { planMerge, remakeFolders } from "./remade-folders.ts";
import { entryTable } from "./state.ts";

/** Into the trash, with everything below it. */
export function decideTrashEntry(
  tables: TableReader,
  command: CommandOf<"trashEntry">,
  { found }: { readonly found: LocatedEntry },
): DecideResult {
  const { entryId, entry } = found;
  if (entry.parentId === 0) return invalid("A user's root folder can't be put into the trash");
  const unmet = checkEtag(tables, found, command.ifTag);
  if (unmet !== undefined) return unmet;
  if (command.onlyIfEmpty && entry.childCount > 0)
    return refuse("notEmpty", `The folder "${entry.name}" is not empty.`);
  return ok({ events: [{ kind: "entryTrashed", entryId, sourceParentId: entry.parentId }], outcome: { entryId } });
}

/**
 * Out of the trash, or out of a folder in it: to `target` if the command names a folder, and otherwise to its former path,
 * for which `target` is what `restoreTargetOf` gave. A folder is merged with one that an earlier restore made for it.
 * Otherwise a taken name gets a number.
 */
export function decideRestoreEntry(
  tables: TableReader,
  { targetParentId }: CommandOf<"restoreEntry">,
  context: MayDraft &
    SparesFolders & {
      readonly account: AccountPrincipal;
      readonly found: LocatedEntry;
      readonly target: Destination;
    },
): DecideResult {
  const { entryId, entry, isInTrash } = context.found;
  if (!isInTrash) return notFound("The trashed file or folder");
  const draft = createDraft(tables, context);
  const parent = remakeFolders(
    draft,
    context.target.folder,
    targetParentId === 0 ? wayBack(tables, entry).trashed : [],
  );
  const tooDeep = checkDepth(parent);
  if (tooDeep !== undefined) return tooDeep;
  const name = chooseName(draft.tables, {
    parentId: parent.entryId,
    name: entry.name,
    conflict: ConflictPolicy.KEEP_BOTH,
    isFolder: entry.kind === entryKind.folder,
  });
  if (!name.ok) return name;
  const merge = planMerge(
    draft.tables,
    { ...entry, entryId },
    { parentId: parent.entryId, userId: context.account.userId, foldersInUse: context.foldersInUse },
  );
  const targetName = merge?.name ?? name.value;
  const events = [...draft.events];
  if (merge !== undefined) events.push(merge.before);
  // Only what was trashed by itself can be restored, so it leaves its trashed folder that way.
  if (entry.trashedAtMs === 0) events.push({ kind: "entryTrashed", entryId, sourceParentId: entry.parentId });
  events.push({ kind: "entryRestored", entryId, targetParentId: parent.entryId, targetName }, ...(merge?.after ?? []));
  return ok({ events, outcome: { entryId, name: targetName } });
}

/** The folder outside the trash at which the way to an entry's former place begins; else its owner's root. */
export function restoreTargetOf(tables: TableReader, entryId: number): EntryRef {
  const entry = tables.get(entryTable, [entryId]);
  return entry === undefined ? 0 : wayBack(tables, entry).folderId || { path: "/" };
}

/**
 * An entry's former place: the nearest folder that is outside the trash, and the trashed ones below that,
 * outermost first. The folder is 0 if it was deleted permanently.
 */
function wayBack(
  tables: TableReader,
  entry: EntryRecord,
): { readonly folderId: number; readonly trashed: EntryRecord[] } {
  const trashed: EntryRecord[] = [];
  for (let folderId = entry.originParentId || entry.parentId; ;) {
    const lineage = lineageOf(tables, folderId);
    const top = lineage.at(-1);
    if (top === undefined || top.trashedAtMs === 0) return { folderId: top === undefined ? 0 : folderId, trashed };
    for (const folder of lineage) trashed.unshift(folder);
    folderId = top.originParentId;
  }
}
