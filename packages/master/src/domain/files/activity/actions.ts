/** What features use to declare the `activity` of their events. */
import type { Action, ActivityKind } from "../../kernel/activity.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, entryTable } from "../tree/entries.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { wayBack } from "../tree/lookup.ts";

/** An entry was created, or appeared in a folder in another way. */
export const added: ActivityKind = {
  name: "added",
  grouping: "additions",
  sentence: ({ what, single, folder }) =>
    single?.isFolder === true && single.name !== ""
      ? `made the folder ${what}${folder("in")}`
      : `added ${what}${folder("to")}`,
};

/** An entry was moved to another folder. If that has another owner, `granteeId` is the owner at the other end. */
export const moved: ActivityKind = {
  name: "moved",
  grouping: "summary",
  isMove: true,
  sentence({ what, single, folder, source }) {
    const route = source(folder("to") === "" ? "out of" : "from") + folder("to");
    return single === undefined || single.formerName === "" || single.formerName === single.name
      ? `moved ${what}${route}`
      : `moved “${single.formerName}”${route} as “${single.name}”`;
  },
};

/** A deleted entry was brought back. */
export const restored: ActivityKind = {
  name: "restored",
  grouping: "summary",
  sentence: ({ what, folder }) => `restored ${what}${folder("to")}`,
};

/** An action on an entry where it is now, unless `details` say otherwise. Undefined if the entry is deleted or hidden. */
export function actionOn(tables: TableReader, entryId: number, details: Partial<Action> = {}): Action | undefined {
  const found = locate(tables, entryId);
  return found && { ...actionOnLocated(tables, found), ...details };
}

/** An action on an entry that was located already. An entry in the trash counts for the folder that it came from. */
export function actionOnLocated(tables: TableReader, { entryId, entry, ownerId }: LocatedEntry): Action {
  const folderId = entry.trashedAtMs > 0 ? wayBack(tables, entry).folderId : entry.parentId;
  return {
    ownerId,
    entryId,
    name: entry.name,
    isFolder: entry.kind === entryKind.folder,
    folder: locate(tables, folderId),
    isShared: entry.shareCount !== undefined,
  };
}

/** Drops an action on a transient entry or inside one. Apps create those while they save, and users never see them. */
export function unlessTransient(tables: TableReader, action: Action | undefined): Action | undefined {
  if (action === undefined || action.folder?.entry.isTransient === true) return undefined;
  return tables.get(entryTable, [action.entryId])?.isTransient === true ? undefined : action;
}
