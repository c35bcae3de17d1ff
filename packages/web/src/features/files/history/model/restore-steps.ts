/** Decides how a single item in History is restored. */
import type { PastEntry } from "../../model/entry.ts";

/** The requests that restore an item, in the order in which they are sent. */
export interface RestoreSteps {
  readonly leavesTrash: boolean;
  /** The version to restore, if the file's content has changed. */
  readonly versionId: number | undefined;
  /** Where to move the item, if it has moved. The `parentId` 0 keeps its folder. */
  readonly target: { readonly parentId: number; readonly name: string } | undefined;
}

/** Returns whether the user may restore an item, and restoring it would change something. */
export function isRestorable({ kind, past }: PastEntry): boolean {
  if (!past.mayEdit || past.isContentMissing === true) return false;
  return past.isDeleted === true || past.hasMoved === true || (kind === "file" && past.hasChanged === true);
}

/**
 * Returns the steps that restore an item, or undefined if it would have to move into a folder that is in the trash.
 * `folder` is the item's folder at the same time. For a deleted item, the server creates that folder again.
 */
export function restoreSteps(entry: PastEntry, folder: PastEntry | undefined): RestoreSteps | undefined {
  const { isDeleted = false, hasMoved = false, hasChanged = false } = entry.past;
  const isFolderDeleted = folder?.past.isDeleted === true;
  if (isFolderDeleted && !isDeleted) return undefined;
  return {
    leavesTrash: isDeleted,
    versionId: hasChanged && entry.kind === "file" ? entry.versionId : undefined,
    target: hasMoved ? { parentId: isFolderDeleted ? 0 : entry.parentId, name: entry.name } : undefined,
  };
}
