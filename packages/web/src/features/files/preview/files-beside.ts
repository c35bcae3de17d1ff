/**
 * Finds files that belong to another file, such as the images of a Markdown file or the subtitles of a video. The
 * masters check each lookup, so visitors of a public link can only find files that the link shares.
 */
import { isHoldfastError } from "@holdfast/base";
import { drive } from "../../../lib/rpc.ts";
import { compareEntries, entryFromWire, noParentId, type DriveEntry } from "../model/entry.ts";
import { resolvePath } from "./relative-path.ts";

/** Returns the entry at a path relative to a file, or undefined if there is none. Errors: unavailable. */
export type FindFile = (path: string) => Promise<DriveEntry | undefined>;

/**
 * Returns a function that looks up paths relative to a file. Successful lookups are cached, and failed lookups are not.
 */
export function createFileFinder(fileId: number): FindFile {
  const found = new Map<string, ReturnType<FindFile>>();
  let ancestors: readonly { readonly name: string }[] | undefined;
  const find: FindFile = async (relativePath) => {
    ancestors ??= (await drive.getEntry({ entryId: BigInt(fileId) })).ancestors;
    const folderNames = ancestors.slice(1).map(({ name }) => name);
    const path = resolvePath(folderNames, relativePath);
    if (path === undefined || ancestors.length === 0) return undefined;
    const { entry } = await drive.getEntry({ path });
    return entry && entryFromWire(entry);
  };
  return (path) => {
    const finding =
      found.get(path) ??
      find(path).catch((thrown: unknown) => {
        found.delete(path);
        if (isHoldfastError(thrown, "notFound", "invalidArgument", "denied")) return undefined;
        throw thrown;
      });
    found.set(path, finding);
    return finding;
  };
}

const pageRows = 200;

/**
 * Returns the entries that surround a file in name order. The result contains all entries of a small folder. In a large
 * folder, it contains up to a page of entries near the file.
 */
export async function entriesAround(file: DriveEntry, signal: AbortSignal): Promise<readonly DriveEntry[]> {
  if (file.parentId === noParentId) return [];
  const list = async (offset: number, limit: number) => {
    const page = await drive.listFolder({ folderId: BigInt(file.parentId), offset, limit }, { signal });
    return { entries: page.entries.map(entryFromWire), totalCount: page.totalCount };
  };
  const first = await list(0, pageRows);
  if (first.totalCount <= pageRows) return first.entries;
  // The server cannot start a listing at a given name, so a binary search finds the file's approximate offset.
  let [low, high] = [0, first.totalCount];
  while (high - low > pageRows / 2) {
    const middle = Math.floor((low + high) / 2);
    const [entry = file] = (await list(middle, 1)).entries;
    if (compareEntries(entry, file) < 0) low = middle;
    else high = middle;
  }
  return (await list(Math.max(0, low - pageRows / 4), pageRows)).entries;
}
