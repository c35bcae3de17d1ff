import { ok } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import type { EntryRef } from "./access.ts";
import { checkEtag, chooseName } from "./decide.ts";
import { entryKind } from "./entry-record.ts";
import { locate, type LocatedEntry } from "./locate.ts";
import { checkDepth } from "./lookup.ts";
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

/** Out of the trash, into a folder. A taken name gets a number. */
export function decideRestoreEntry(
  tables: TableReader,
  { entryId, entry }: LocatedEntry,
  parent: LocatedEntry,
): DecideResult {
  if (entry.trashedAtMs === 0) return notFound("The trashed file or folder");
  const tooDeep = checkDepth(parent);
  if (tooDeep !== undefined) return tooDeep;
  const name = chooseName(tables, {
    parentId: parent.entryId,
    name: entry.name,
    conflict: ConflictPolicy.KEEP_BOTH,
    isFolder: entry.kind === entryKind.folder,
  });
  if (!name.ok) return name;
  return ok({
    events: [{ kind: "entryRestored", entryId, targetParentId: parent.entryId, targetName: name.value }],
    outcome: { entryId, name: name.value },
  });
}

/** Where a trashed entry goes unless a folder is named: where it was, or else to its owner's root. */
export function restoreTargetOf(tables: TableReader, entryId: number): EntryRef {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) return 0;
  return locate(tables, entry.originParentId)?.isInTrash === false ? entry.originParentId : { path: "/" };
}
