import { asAccount, ok, refused } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { findAlive, findAliveFolder, findEntry } from "./access.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Deciders } from "../../kernel/decision.ts";
import type { TableReader } from "../../store/tables.ts";
import { usersTable } from "../../accounts/users/state.ts";
import { changedMeanwhile, chooseName } from "./decide.ts";
import { depthFault, invalid, notFound } from "./lookup.ts";
import { entryKind } from "./state.ts";
import { tagOf } from "./tags.ts";

/** Into the trash, with everything below it. */
export function decideTrashEntry(tables: TableReader, command: CommandOf<"trashEntry">): DecideResult {
  const found = findAlive(tables, command.entryId, asAccount(command.userId), "change");
  if (!found.ok) return found;
  const { entryId, entry } = found.value;
  if (entry.parentId === 0) return invalid("A user's root folder can't be put into the trash");
  if (command.ifTag !== undefined && (command.ifTag === "" || command.ifTag !== tagOf(tables, entryId, entry)))
    return changedMeanwhile();
  if (command.onlyIfEmpty && entry.childCount > 0) {
    return refused({ kind: "notEmpty", message: `The folder "${entry.name}" is not empty. Nothing was changed.` });
  }
  return ok({ events: [{ kind: "entryTrashed", entryId, sourceParentId: entry.parentId }], outcome: { entryId } });
}

/** Out of the trash: to the named folder, else where it was, else to the root. A taken name gets a number. */
export function decideRestoreEntry(tables: TableReader, command: CommandOf<"restoreEntry">): DecideResult {
  const { entryId, userId } = command;
  const found = findEntry(tables, entryId, asAccount(userId), "change");
  if (!found.ok || found.value.entry.trashedAtMs === 0) return notFound("The trashed file or folder");
  const { entry } = found.value;
  const targetId =
    command.targetParentId === 0 ? originOrRoot(tables, entry.originParentId, userId) : command.targetParentId;
  const target = findAliveFolder(tables, targetId, userId);
  if (!target.ok) return target;
  const tooDeep = depthFault(target.value);
  if (tooDeep !== undefined) return tooDeep;
  const name = chooseName(tables, {
    parentId: targetId,
    name: entry.name,
    conflict: ConflictPolicy.KEEP_BOTH,
    isFolder: entry.kind === entryKind.folder,
  });
  if (!name.ok) return name;
  return ok({
    events: [{ kind: "entryRestored", entryId, targetParentId: targetId, targetName: name.value }],
    outcome: { entryId, name: name.value },
  });
}

function originOrRoot(tables: TableReader, originId: number, userId: number): number {
  if (findAliveFolder(tables, originId, userId).ok) return originId;
  return tables.get(usersTable, [userId])?.rootEntryId ?? 0;
}

/** Commands into the trash and out of it. */
export const trashDeciders = {
  trashEntry: decideTrashEntry,
  restoreEntry: decideRestoreEntry,
} satisfies Partial<Deciders>;
