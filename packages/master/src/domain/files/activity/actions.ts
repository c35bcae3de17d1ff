/** Helpers that features use to declare the `activity` of their events. */
import { phrase, type Phrase } from "@holdfast/base";
import { quoted, type Action, type ActivityKind, type SentenceParts } from "../../kernel/activity.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, entryTable } from "../tree/entries.ts";
import { isTrashedItself } from "../tree/entry-record.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { originalLocation } from "../tree/lookup.ts";

/** An entry was created, or appeared in a folder in another way. */
export const added: ActivityKind = {
  name: "added",
  grouping: "additions",
  sentence({ items, single, folder }) {
    if (single?.isFolder === true && single.name !== "")
      return folder === undefined
        ? phrase("created the folder {name}", { name: items })
        : phrase("created the folder {name} in {folder}", { name: items, folder });
    return folder === undefined
      ? phrase("added {items}", { items })
      : phrase("added {items} to {folder}", { items, folder });
  },
};

/** An entry was moved to another folder. In a move between owners, `granteeId` is the other owner. */
export const moved: ActivityKind = {
  name: "moved",
  grouping: "summary",
  isMove: true,
  sentence(parts) {
    const rename = renameIn(parts);
    if (rename === undefined) return moveSentence(parts);
    const move = moveSentence({ ...parts, items: rename.oldName });
    return phrase("{move} and renamed it to {newName}", { move, newName: rename.newName });
  },
};

function moveSentence({ items, folder, source }: SentenceParts): Phrase {
  if (folder === undefined)
    return source === undefined
      ? phrase("moved {items}", { items })
      : phrase("moved {items} out of {source}", { items, source });
  return source === undefined
    ? phrase("moved {items} to {folder}", { items, folder })
    : phrase("moved {items} from {source} to {folder}", { items, source, folder });
}

/** Returns both names in quotation marks, if the line is about a single item whose name has changed. */
export function renameIn({
  single,
}: SentenceParts): { readonly oldName: Phrase; readonly newName: Phrase } | undefined {
  if (single === undefined || single.formerName === "" || single.formerName === single.name) return undefined;
  return { oldName: quoted(single.formerName), newName: quoted(single.name) };
}

/** An entry was restored. */
export const restored: ActivityKind = {
  name: "restored",
  grouping: "summary",
  sentence: ({ items, folder }) =>
    folder === undefined
      ? phrase("restored {items}", { items })
      : phrase("restored {items} to {folder}", { items, folder }),
};

/**
 * Describes an action on an entry at its current location, which `details` can override. Returns undefined if the entry
 * is deleted or hidden.
 */
export function actionOn(tables: TableReader, entryId: number, details: Partial<Action> = {}): Action | undefined {
  const found = locate(tables, entryId);
  return found && { ...actionOnLocated(tables, found), ...details };
}

/**
 * Describes an action on a located entry. An action on a trashed entry is attributed to the folder that it came from.
 */
export function actionOnLocated(tables: TableReader, { entryId, entry, ownerId }: LocatedEntry): Action {
  const folderId = isTrashedItself(entry) ? originalLocation(tables, entry).folderId : entry.parentId;
  return {
    ownerId,
    entryId,
    name: entry.name,
    isFolder: entry.kind === entryKind.folder,
    folder: locate(tables, folderId),
    isShared: entry.shareCount !== undefined,
  };
}

/** Drops an action on or inside a transient entry. Apps create such entries while saving, and users never see them. */
export function unlessTransient(tables: TableReader, action: Action | undefined): Action | undefined {
  if (action === undefined || action.folder?.entry.isTransient === true) return undefined;
  return tables.get(entryTable, [action.entryId])?.isTransient === true ? undefined : action;
}
