/**
 * Finds the files that a file refers to. The masters check each lookup, so a link's visitor finds only what the link
 * shares.
 */
import { isHoldfastError } from "@holdfast/base";
import { drive } from "../../../lib/rpc.ts";
import { compareEntries, entryFromWire, type DriveEntry } from "../model/entry.ts";
import { resolvePath } from "./relative-path.ts";

/** Gives the entry at a path that is relative to a file; undefined if there is none. Errors: unavailable. */
export type FindFile = (path: string) => Promise<DriveEntry | undefined>;

/** Returns a finder for paths relative to a file. It caches what it finds, but not failed lookups. */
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

/** The entries around a file in its folder, by name: all of a small folder, and at least 50 on each side in a large one. */
export async function entriesAround(file: DriveEntry, signal: AbortSignal): Promise<readonly DriveEntry[]> {
  if (file.parentId === 0) return [];
  const list = async (offset: number, limit: number) => {
    const page = await drive.listFolder({ folderId: BigInt(file.parentId), offset, limit }, { signal });
    return { entries: page.entries.map(entryFromWire), totalCount: page.totalCount };
  };
  const first = await list(0, pageRows);
  if (first.totalCount <= pageRows) return first.entries;
  // The server cannot list from a name, so a binary search finds the file's approximate offset.
  let [low, high] = [0, first.totalCount];
  while (high - low > pageRows / 2) {
    const middle = Math.floor((low + high) / 2);
    const [entry = file] = (await list(middle, 1)).entries;
    if (compareEntries(entry, file) < 0) low = middle;
    else high = middle;
  }
  return (await list(Math.max(0, low - pageRows / 4), pageRows)).entries;
}
