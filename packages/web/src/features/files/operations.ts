import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { extensionOf, handledElsewhere } from "@holdfast/base";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { applyEntry, applyGone, unconfirmedIndex } from "./apply-change.ts";
import { entriesOf, folderPages, noteChange, setFolderPages, useDrive } from "./drive-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { expectOwnChange } from "./own-changes.ts";
import { entryFromWire, type DriveEntry } from "./model/entry.ts";
import { withAllStale } from "./model/folder-pages.ts";
import { runBulkAction, describeEntries } from "./bulk-action.ts";
import { revealEntry, useSelection } from "./selection-store.ts";

/** Creates a folder and returns its id. Errors: nameTaken, invalidArgument. */
export async function createFolder(parentId: number, name: string): Promise<number> {
  const answer = await drive.createFolder({ requestId: randomHex(), parentId: BigInt(parentId), name });
  return adopt(answer.entry, 0);
}

/** Renames an entry on screen at once. If the server refuses, the old name is restored and the reason shown. */
export async function renameEntry(entry: DriveEntry, name: string): Promise<void> {
  if (name === "" || name === entry.name) return;
  const hasNewExtension = entry.kind === "file" && extensionOf(entry.name) !== extensionOf(name);
  await runBulkAction([entry], {
    done: () => (hasNewExtension ? `Renamed, with another extension: ${name}` : `Renamed to ${name}`),
    refused: "could not be renamed",
    act: () => move(entry, { parentId: entry.parentId, name }),
    undo: putBack,
  });
}

/** Moves entries to the trash and offers to undo it. */
export async function trashEntries(ids: readonly number[]): Promise<void> {
  await runBulkAction(entriesOf(ids), {
    done: (what) => `Moved ${what} to the trash`,
    doing: (what) => `Moving ${what} to the trash`,
    refused: "could not be deleted",
    act: trash,
    undo: (trashed) => restoreEntries(trashed.toReversed(), true),
  });
}

async function trash(entry: DriveEntry): Promise<void> {
  const focusedAt = useSelection.getState().selection.focusId === entry.id ? location.href : undefined;
  applyGone({ id: entry.id, parentId: entry.parentId, atIndex: unconfirmedIndex });
  try {
    await drive.trashEntry({ requestId: randomHex(), entryId: BigInt(entry.id) });
  } catch (thrown) {
    refresh(entry.parentId);
    // Move the focus back from the next row. Otherwise pressing Del again would delete that entry.
    if (focusedAt === location.href && useSelection.getState().selection.ids.size === 0) revealEntry(entry.id, false);
    throw thrown;
  }
}

/** Restores entries from the trash to their old paths, and reports those that got another location or name. */
export async function restoreEntries(entries: readonly DriveEntry[], isQuiet = false): Promise<void> {
  const relocated: DriveEntry[] = [];
  const renamed: DriveEntry[] = [];
  const restore = async (entry: DriveEntry) => {
    const answer = await drive.restoreEntry({ requestId: randomHex(), entryId: BigInt(entry.id) });
    const [restored = entry] = entriesOf([adopt(answer.entry, 0)]);
    const isInRoot = entriesOf([restored.parentId])[0]?.name === "";
    if (isInRoot && restored.parentId !== (entry.originParentId || entry.parentId)) relocated.push(restored);
    if (restored.name !== entry.name) renamed.push(restored);
  };
  // Restoring an entry before its folder would create a second folder. So folders are restored first, one at a time,
  // beginning with the most recently deleted.
  const rank = ({ kind, trashedAtMs }: DriveEntry) => (kind === "folder" ? trashedAtMs : -1);
  let folders: Promise<unknown> = Promise.resolve();
  await runBulkAction(
    entries.toSorted((one, other) => rank(other) - rank(one)),
    {
      ...(isQuiet ? {} : { done: (what: string) => `Restored ${what}` }),
      doing: (what) => `Restoring ${what}`,
      refused: "could not be restored",
      act: (entry) => {
        const done = folders.then(() => restore(entry));
        if (entry.kind === "folder") folders = done.catch(handledElsewhere);
        return done;
      },
    },
  );
  if (relocated.length > 0) showToast(`In My files now, because the old folder is gone: ${describeEntries(relocated)}`);
  if (renamed.length > 0) showToast(`With a number now, because the name was taken: ${describeEntries(renamed)}`);
  noteChange();
}

/** Permanently deletes entries that are in the trash, and reports the outcome. */
export async function purgeEntries(entries: readonly DriveEntry[]): Promise<void> {
  await runBulkAction(entries, {
    done: (what) => `Deleted ${what} permanently`,
    doing: (what) => `Deleting ${what} permanently`,
    refused: "could not be deleted",
    act: (entry) => drive.purgeEntry({ requestId: randomHex(), entryId: BigInt(entry.id), onlyIfTrashed: true }),
  });
  noteChange();
}

/** Empties the user's trash, or that of a team folder. Errors: unavailable. */
export async function emptyTrash(teamFolderId?: bigint): Promise<void> {
  await drive.emptyTrash({ requestId: randomHex(), ...(teamFolderId === undefined ? {} : { teamFolderId }) });
  noteChange();
}

/** Undoes a move or a rename. `changed` holds the entries as they were before. */
export async function putBack(changed: readonly DriveEntry[]): Promise<void> {
  await runBulkAction(changed, {
    refused: "could not be put back",
    act: (before) => move(current(before), { parentId: before.parentId, name: before.name }),
  });
}

/** Moves or renames an entry. A rename is shown at once and undone if the server refuses it. */
export async function move(
  entry: DriveEntry,
  target: { readonly parentId: number; readonly name: string },
): Promise<void> {
  const isRename = target.parentId === entry.parentId;
  if (isRename)
    applyEntry({ ...entry, name: target.name }, { sourceParentId: entry.parentId, atIndex: unconfirmedIndex });
  try {
    const answer = await drive.moveEntry({
      requestId: randomHex(),
      entryId: BigInt(entry.id),
      targetParentId: isRename ? 0n : BigInt(target.parentId),
      targetName: target.name,
      conflict: isRename ? ConflictPolicy.FAIL : ConflictPolicy.KEEP_BOTH,
    });
    adopt(answer.entry, entry.parentId);
  } catch (thrown) {
    if (isRename) applyEntry(entry, { sourceParentId: entry.parentId, atIndex: unconfirmedIndex });
    refresh(entry.parentId);
    throw thrown;
  }
}

/**
 * Stores the result of a change that this tab has made, without highlighting it. Returns its id, or 0 if there is none.
 */
export function adopt(wire: Parameters<typeof entryFromWire>[0] | undefined, sourceParentId: number): number {
  if (wire === undefined) return 0;
  const entry = entryFromWire(wire);
  expectOwnChange(entry.id);
  applyEntry(entry, { sourceParentId, atIndex: entry.revision });
  return entry.id;
}

function current(entry: DriveEntry): DriveEntry {
  return useDrive.getState().entries.get(entry.id) ?? entry;
}

function refresh(folderId: number): void {
  setFolderPages(folderId, withAllStale(folderPages(folderId)));
}
