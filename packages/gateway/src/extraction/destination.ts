/** The folder tree that an extraction adds to, as it will be afterwards. Nothing in this file changes stored files. */
import {
  decodeFileTime,
  HoldfastError,
  isVirtualFolder,
  labelledName,
  must,
  phrase,
  sharedWithMeName,
  teamFoldersName,
  toHex,
} from "@holdfast/base";
import { EntryKind, Unreadable, type Entry } from "@holdfast/proto/model/v1/model";
import { digestsOf } from "@holdfast/runtime/hashes";
import type { CheckedItem } from "./check-archives.ts";
import type { Attempt } from "./deps.ts";
import { tooManyItems } from "./failures.ts";

export interface Folder {
  readonly kind: "folder";
  readonly name: string;
  readonly parent: Folder | undefined;
  /** The number of levels below the folder of the order. */
  readonly depth: number;
  /** Undefined until the folder has been created. */
  entryId: bigint | undefined;
  /** The date that a new folder gets, or 0. */
  modifiedAtMs: number;
  /** Undefined until an existing folder has been listed. */
  children: Map<string, Child> | undefined;
  /** The search for each name that has been found to be in use. */
  searches?: Map<string, Search>;
}

export interface ExistingFile {
  readonly kind: "existing";
  readonly name: string;
  readonly entryId: bigint;
  readonly versionId: bigint;
  readonly sizeBytes: number;
  readonly arrivedAtMs: number;
  readonly modifiedAtMs: number;
  /** Whether the file has got new content since it was created. */
  readonly isEdited: boolean;
  /** Whether the cluster has lost the content. The archive's file is then extracted beside it. */
  readonly isLost: boolean;
  /** In hex. It is empty if the masters do not know it. */
  sha256: string;
  /** Set if the file must not be updated, because it is locked or already stands for another item. */
  isKept: boolean;
  /** Set if `versionId` and `sha256` are those of an earlier version. */
  readonly isEarlierVersion?: boolean;
}

export interface NewFile {
  readonly kind: "new";
  readonly name: string;
  readonly folder: Folder;
  readonly item: CheckedItem;
  /** The file of which this one becomes a new version. */
  readonly updated?: ExistingFile;
  /** Set if this file would have been a new version, but the existing file is newer. */
  readonly isOutdated?: boolean;
  modifiedAtMs: number;
}

/** `reserved` stands for "Shared with me" and "Team folders", which an extraction must never add to. */
type Child = Folder | ExistingFile | NewFile | { readonly kind: "reserved" };

/** How far "name", "name (2)", "name (3)" and so on have been examined, so that many duplicates stay cheap. */
interface Search {
  number: number;
  readonly filesBySha256: Map<string, ExistingFile | NewFile>;
}

/**
 * Chooses the place of each item. The choice depends only on the items and on what the folders contain, so a repeated
 * extraction finds the files of the first one, even those that were renamed.
 */
export class Destination {
  readonly top: Folder;
  /** The folders to create. Each comes after its parent. */
  readonly newFolders: Folder[] = [];
  readonly #attempt: Attempt;
  #existingCount = 0;

  constructor(attempt: Attempt) {
    this.#attempt = attempt;
    const { folderId: entryId } = attempt.order;
    this.top = { kind: "folder", name: "", parent: undefined, depth: 0, entryId, modifiedAtMs: 0, children: undefined };
  }

  /** Returns the subfolder with this name, or with a numbered name if a file is in the way. It need not exist yet. */
  async folderIn(parent: Folder, wantedName: string): Promise<Folder> {
    const children = parent.children ?? (await this.#list(parent));
    const wanted = children.get(wantedName);
    if (wanted?.kind === "folder") return wanted;
    const search = wanted === undefined ? { number: 1 } : searchFor(parent, `${wantedName}/`);
    for (; ; search.number++) {
      const name = search.number === 1 ? wantedName : labelledName(wantedName, search.number, { isFolder: true });
      const child = children.get(name);
      if (child?.kind === "folder") return child;
      if (child !== undefined) continue;
      const place = { name, parent, depth: parent.depth + 1 };
      const folder: Folder = { kind: "folder", ...place, entryId: undefined, modifiedAtMs: 0, children: new Map() };
      const { itemsMax } = this.#attempt.limits;
      if (this.newFolders.push(folder) > itemsMax) throw tooManyItems(itemsMax);
      children.set(name, folder);
      return folder;
    }
  }

  /** Returns the file that has an item's content under this name or a numbered one, or else plans a new file or version. */
  async fileIn(folder: Folder, wantedName: string, item: CheckedItem): Promise<ExistingFile | NewFile> {
    const children = folder.children ?? (await this.#list(folder));
    const add = (name: string, more?: Pick<NewFile, "updated" | "isOutdated">): NewFile => {
      const file: NewFile = { kind: "new", name, folder, item, modifiedAtMs: item.modifiedAtMs, ...more };
      children.set(name, file);
      return file;
    };
    if (!children.has(wantedName)) return add(wantedName);
    const existing = this.#fileToUpdate(children.get(wantedName));
    const isOutdated = existing !== undefined && isOlder(item, existing);
    if (existing !== undefined) {
      const version = await this.#versionWith(existing, item);
      const mayUpdate = !existing.isKept && !isOutdated;
      existing.isKept = true;
      if (version !== undefined) return version;
      if (mayUpdate) return add(wantedName, { updated: existing });
    }
    for (const search = searchFor(folder, wantedName); ; search.number++) {
      const same = search.filesBySha256.get(item.sha256 ?? "");
      if (same?.kind === "existing") same.isKept = true;
      if (same !== undefined) return same;
      const name = search.number === 1 ? wantedName : labelledName(wantedName, search.number, { isFolder: false });
      const child = children.get(name);
      if (child === undefined) return add(name, { isOutdated });
      if (child.kind === "new") search.filesBySha256.set(child.item.sha256 ?? "", child);
      if (child.kind !== "existing" || child.isLost) continue;
      search.filesBySha256.set(await this.#sha256Of(child, item), child);
    }
  }

  /** Returns the existing file at a name if the extraction updates files. It never updates its own archives. */
  #fileToUpdate(child: Child | undefined): ExistingFile | undefined {
    const { updatesFiles = false, archives } = this.#attempt.order;
    const file = child?.kind === "new" ? child.updated : child;
    if (!updatesFiles || file?.kind !== "existing" || file.isLost) return undefined;
    return archives.some(({ entryId }) => entryId === file.entryId) ? undefined : file;
  }

  /** Finds an item's content among a file's versions, so that an export that has not changed never undoes an edit. */
  async #versionWith(file: ExistingFile, item: CheckedItem): Promise<ExistingFile | undefined> {
    if ((await this.#sha256Of(file, item)) === item.sha256) return file;
    const versions = file.isEdited ? await this.#attempt.files().listVersions(file.entryId) : [];
    for (const { versionId, sha256, sizeBytes, unreadable } of versions) {
      if (versionId === file.versionId || unreadable === Unreadable.LOST) continue;
      const earlier = {
        ...file,
        versionId,
        sha256: toHex(sha256),
        sizeBytes: Number(sizeBytes),
        isEarlierVersion: true,
      };
      if ((await this.#sha256Of(earlier, item)) === item.sha256) return earlier;
    }
    return undefined;
  }

  /** Reads a file whose hash is unknown, but only if it has the size of the item. */
  async #sha256Of(file: ExistingFile, { sizeBytes }: CheckedItem): Promise<string> {
    if (file.sha256 === "" && file.sizeBytes === sizeBytes) file.sha256 = await this.#readSha256(file);
    return file.sha256;
  }

  async #list(folder: Folder): Promise<Map<string, Child>> {
    const children = new Map<string, Child>();
    for await (const page of this.#attempt.files().list({ id: folder.entryId ?? 0n }, { omitsAncestors: true })) {
      this.#existingCount += page.entries.length;
      if (this.#existingCount > this.#attempt.limits.existingItemsMax)
        throw new HoldfastError(
          "tooLarge",
          phrase("The destination already contains too many items. Extract the archive into a new folder."),
        );
      if (page.folder.parentId === 0n)
        for (const name of [sharedWithMeName, teamFoldersName])
          if (!children.has(name)) children.set(name, { kind: "reserved" });
      for (const entry of page.entries) children.set(entry.name, childOf(folder, entry));
      await this.#attempt.yieldToOthers();
    }
    folder.children = children;
    return children;
  }

  async #readSha256({ entryId, versionId, isEarlierVersion }: ExistingFile): Promise<string> {
    const file = await this.#attempt.files().open({ id: entryId }, isEarlierVersion === true ? versionId : undefined);
    const content = file.readUnrecorded({ offsetBytes: 0, lengthBytes: file.sizeBytes }, this.#attempt.scope());
    const [sha256] = await digestsOf([this.#attempt.startHash("sha256")], content);
    return toHex(must(sha256, "a hash has a digest"));
  }
}

/** Returns whether an item is known to have an earlier date than another file. */
export function isOlder({ modifiedAtMs }: CheckedItem, other: { readonly modifiedAtMs: number }): boolean {
  return modifiedAtMs !== 0 && decodeFileTime(modifiedAtMs) < decodeFileTime(other.modifiedAtMs);
}

function searchFor(folder: Folder, key: string): Search {
  const search = folder.searches?.get(key) ?? { number: 1, filesBySha256: new Map() };
  (folder.searches ??= new Map()).set(key, search);
  return search;
}

function childOf(parent: Folder, entry: Entry): Child {
  const { entryId, name } = entry;
  if (isVirtualFolder(entryId)) return { kind: "reserved" };
  if (entry.kind === EntryKind.FOLDER)
    return { kind: "folder", name, parent, depth: parent.depth + 1, entryId, modifiedAtMs: 0, children: undefined };
  return {
    kind: "existing",
    name,
    entryId,
    versionId: entry.versionId,
    arrivedAtMs: Number(entry.arrivedAtMs),
    isKept: entry.locks.length > 0,
    sizeBytes: Number(entry.sizeBytes),
    modifiedAtMs: Number(entry.modifiedAtMs),
    isEdited: entry.arrivedAtMs > entry.createdAtMs,
    isLost: entry.unreadable === Unreadable.LOST,
    sha256: toHex(entry.sha256),
  };
}
