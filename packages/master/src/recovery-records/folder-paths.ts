import { folderDepthMax } from "@holdfast/domain/changes";
import type { TableReader } from "@holdfast/domain/store";
import { entryTable, isGone, isTrashedItself, type EntryRecord } from "@holdfast/domain/tree";

/** The cache is cleared when it holds more than this number of folders, which is about 10 MB. */
const knownFoldersMax = 50_000;

/**
 * The path and state of a folder. Each path refers to its parent's path instead of copying it, so it takes constant
 * space.
 */
export interface FolderPath {
  readonly isDeleted: boolean;
  readonly isInTrash: boolean;
  /** The number of names in the path. A root folder has no name, and folders beyond the depth limit are omitted. */
  readonly nameCount: number;
  /** The last name and the path before it. */
  readonly last?: { readonly name: string; readonly before: FolderPath };
}

const emptyPath: FolderPath = { isDeleted: false, isInTrash: false, nameCount: 0 };
const deletedPath: FolderPath = { ...emptyPath, isDeleted: true };

/** Finds the paths of folders in tables that do not change. It reads each folder once, however deep the tree is. */
export class FolderPaths {
  readonly #tables: TableReader;
  readonly #known = new Map<number, FolderPath>();

  constructor(tables: TableReader) {
    this.#tables = tables;
  }

  /** Returns the path of a folder. The id 0, which rows use for "no parent", has the empty path. */
  of(folderId: number): FolderPath {
    const unknown: (readonly [number, EntryRecord])[] = [];
    let path = emptyPath;
    for (let id = folderId; id !== 0;) {
      const known = this.#known.get(id);
      const folder = known === undefined ? this.#tables.get(entryTable, [id]) : undefined;
      if (folder === undefined) {
        path = known ?? deletedPath;
        break;
      }
      unknown.push([id, folder]);
      id = folder.parentId;
    }
    if (unknown.length > 0 && this.#known.size > knownFoldersMax) this.#known.clear();
    for (const [id, folder] of unknown.reverse()) {
      path = this.#extended(path, folder);
      this.#known.set(id, path);
    }
    return path;
  }

  #extended(before: FolderPath, folder: EntryRecord): FolderPath {
    if (isGone(this.#tables, folder)) return deletedPath;
    if (folder.parentId === 0) return { ...emptyPath, isInTrash: isTrashedItself(folder) };
    if (before.isDeleted || before.nameCount === folderDepthMax) return before;
    return { ...before, nameCount: before.nameCount + 1, last: { name: folder.name, before } };
  }
}

/** The names of a path, outermost first. */
export function namesOf(path: FolderPath): string[] {
  const names: string[] = [];
  for (let { last } = path; last !== undefined; { last } = last.before) names.push(last.name);
  return names.reverse();
}
