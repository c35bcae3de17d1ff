import { asAccount, refused } from "@holdfast/base";
import { findEntry } from "./access.ts";
import type { CommandOf, DomainCommand } from "../../kernel/commands.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { TableReader } from "../../store/tables.ts";
import { uploadTable } from "../uploads/state.ts";

/** What a command changes. */
interface Touched {
  /** Folders that get something new. */
  readonly folderIds?: readonly number[];
  /** Entries that are changed themselves; never the folder to which the caller is limited. */
  readonly entryIds?: readonly number[];
}

/** For each command that a caller who is limited to a folder may use. */
const touchedBy: { readonly [K in DomainCommand["kind"]]?: (command: CommandOf<K>, tables: TableReader) => Touched } = {
  createFolder: ({ parentId }) => ({ folderIds: [parentId] }),
  commitFile: ({ parentId }) => ({ folderIds: [parentId] }),
  moveEntry: ({ entryId, targetParentId }) => ({
    entryIds: [entryId],
    folderIds: targetParentId === 0 ? [] : [targetParentId],
  }),
  copyEntry: ({ entryId, targetParentId }) => ({
    entryIds: [entryId],
    folderIds: targetParentId === 0 ? [] : [targetParentId],
  }),
  restoreVersion: ({ entryId }) => ({ entryIds: [entryId] }),
  keepVersion: ({ entryId }) => ({ entryIds: [entryId] }),
  purgeVersion: ({ entryId }) => ({ entryIds: [entryId] }),
  trashEntry: ({ entryId }) => ({ entryIds: [entryId] }),
  purgeEntry: ({ entryId }) => ({ entryIds: [entryId] }),
  startUpload: ({ parentId }) => ({ folderIds: [parentId] }),
  storeUploadPart: ({ uploadId }, tables) => ({ folderIds: folderOfUpload(tables, uploadId) }),
  commitUpload: ({ uploadId }, tables) => ({ folderIds: folderOfUpload(tables, uploadId) }),
  abortUpload: ({ uploadId }, tables) => ({ folderIds: folderOfUpload(tables, uploadId) }),
  // These name no entries: what they store was read with the same limit.
  keepArchive: () => ({}),
  keepChecksums: () => ({}),
};

/** None for an unknown upload, which the command itself refuses. */
function folderOfUpload(tables: TableReader, uploadId: string): readonly number[] {
  const upload = tables.get(uploadTable, [uploadId]);
  return upload === undefined ? [] : [upload.parentId];
}

/**
 * The refusal if a command touches something outside a folder; undefined if it does not. `folderId` 0 = no limit. The
 * check is part of the decision, so nothing can be moved between the two.
 */
export function outsideFault(
  tables: TableReader,
  command: DomainCommand,
  folderId: number,
): { readonly ok: false; readonly error: Refusal } | undefined {
  if (folderId === 0) return undefined;
  // The function that is found by a kind takes exactly that kind, which TypeScript cannot see.
  const touched = touchedBy[command.kind] as ((command: DomainCommand, tables: TableReader) => Touched) | undefined;
  if (touched === undefined) {
    return refused({
      kind: "denied",
      message: "This app password is limited to one folder and can't do this. Nothing was changed.",
    });
  }
  const { folderIds = [], entryIds = [] } = touched(command, tables);
  const principal = asAccount("userId" in command ? command.userId : 0, folderId);
  return [
    ...folderIds.map((id) => findEntry(tables, id, principal, "add")),
    ...entryIds.map((id) => findEntry(tables, id, principal, "change")),
  ].find((found) => !found.ok);
}
