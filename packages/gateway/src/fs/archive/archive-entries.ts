import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, nameBytesMax, nameCollisionKey, phrase, portableName, utf8Length } from "@holdfast/base";
import { ArchiveEntrySchema, type ArchiveEntry } from "@holdfast/proto/drive/v1/drive";
import type { TreeEntry } from "@holdfast/proto/master/v1/archives";
import { EntryKind } from "@holdfast/proto/model/v1/model";

const extensionBytesMax = 32;
/** The zip format stores the length of a path in 16 bits. */
const pathBytesMax = 0xffff;
/**
 * The limit on the total length of all paths in a zip. Every path repeats its parent folders, so without a limit a deep
 * tree could fill the gateway's memory.
 */
const allPathsBytesMax = 64 * 2 ** 20;
/** Matches the short (8.3) aliases that Windows gives to files, such as "PROGRA~1" for "Program Files". */
const shortAlias = /^(?=[^.]{3,8}(?:\.|$))[^.]+~\d+(?:\.[^.]{1,3})?$/;

interface OpenFolder {
  readonly path: string;
  readonly pathBytes: number;
  readonly names: FolderNames;
}

/**
 * Converts a tree to zip entries that can also be unpacked on Windows and macOS. Names that are invalid on those
 * systems are changed. If two names in a folder would collide there, the second gets a number, so that no file
 * overwrites another. Errors: `tooLarge` if the paths are too long.
 */
export function archiveEntries(tree: readonly TreeEntry[]): ArchiveEntry[] {
  const folders: OpenFolder[] = [{ path: "", pathBytes: 0, names: new FolderNames() }];
  const entries: ArchiveEntry[] = [];
  let allPathsBytes = 0;
  for (const item of tree) {
    folders.length = item.depth + 1;
    const folder = must(folders[item.depth], "a folder comes before its content");
    const isFolder = item.kind === EntryKind.FOLDER;
    // The root folder has no name, so its content is at the top level.
    if (isFolder && item.name === "") {
      folders.push(folder);
      continue;
    }
    const name = folder.names.take(portableName(item.name), isFolder) + (isFolder ? "/" : "");
    const path = folder.path + name;
    const pathBytes = folder.pathBytes + utf8Length(name);
    allPathsBytes += pathBytes;
    if (pathBytes > pathBytesMax || allPathsBytes > allPathsBytesMax)
      throw new HoldfastError(
        "tooLarge",
        phrase("The paths in this folder are too long for one zip file. Download its subfolders separately."),
      );
    if (isFolder) folders.push({ path, pathBytes, names: new FolderNames() });
    const modifiedAtS = item.modifiedAtMs / 1000n;
    const { entryId, versionId, sizeBytes } = item;
    const content = isFolder
      ? {}
      : { entryId, versionId, sizeBytes, crc32: must(item.crc32, "checksums are known before a zip is planned") };
    entries.push(create(ArchiveEntrySchema, { path, modifiedAtS, ...content }));
  }
  return entries;
}

/** Assigns unique names to the files and subfolders of one folder. */
class FolderNames {
  /**
   * The last number that was tried for each collision key, so that numbering stays fast when many names are identical.
   */
  readonly #lastNumbers = new Map<string, number>();
  /**
   * The first characters of the names that have been assigned so far. A name can collide with another file's short
   * alias only if both names begin with the same character.
   */
  readonly #initials = new Set<string>();

  take(name: string, isFolder: boolean): string {
    const key = nameCollisionKey(name);
    const mayBeAlias = shortAlias.test(key) && this.#initials.has(key.charAt(0));
    this.#initials.add(key.replace(/^[. ]+/, "").charAt(0));
    let number = (this.#lastNumbers.get(key) ?? (mayBeAlias ? 1 : 0)) + 1;
    while (this.#lastNumbers.has(nameCollisionKey(numbered(name, number, isFolder)))) number += 1;
    const free = numbered(name, number, isFolder);
    this.#lastNumbers.set(nameCollisionKey(free), 1).set(key, number);
    return free;
  }
}

/**
 * Adds a number to a name, as in "a (2).txt", and shortens the result to the length that file systems allow. The number
 * 1 is omitted unless the name has to be shortened.
 */
function numbered(name: string, number: number, isFolder: boolean): string {
  if (number === 1 && utf8Length(name) <= nameBytesMax) return name;
  const dot = isFolder ? -1 : name.lastIndexOf(".");
  const extension = dot > 0 && utf8Length(name.slice(dot)) <= extensionBytesMax ? name.slice(dot) : "";
  const end = ` (${number})${extension}`;
  const stem = Array.from(name.slice(0, name.length - extension.length));
  while (utf8Length(stem.join("") + end) > nameBytesMax) stem.pop();
  return stem.join("") + end;
}
