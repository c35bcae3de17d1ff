import type { ZipEntry } from "./use-reading.ts";

/** The contents of one folder in a zip. Each entry's path is relative to the folder that lists it. */
interface ZipFolder {
  readonly folders: readonly { readonly name: string; readonly entries: readonly ZipEntry[] }[];
  readonly files: readonly ZipEntry[];
}

const byName = new Intl.Collator(undefined, { numeric: true }).compare;

/**
 * Groups entries into the files and subfolders of the top folder. A zip does not have to list its folders, and may
 * contain the same name twice.
 */
export function topFolderOf(entries: readonly ZipEntry[]): ZipFolder {
  const folders = new Map<string, ZipEntry[]>();
  const files: ZipEntry[] = [];
  for (const entry of entries) {
    // Split the path after its first segment. Some apps write backslashes or leading slashes.
    const [, name = "", below = ""] = /^[/\\]*([^/\\]*)[/\\]*([^]*)$/.exec(entry.path) ?? [];
    if (below === "" && !entry.isFolder) files.push({ ...entry, path: name });
    else if (name !== "") {
      const inside = folders.get(name) ?? [];
      folders.set(name, inside);
      if (below !== "") inside.push({ ...entry, path: below });
    }
  }
  return {
    folders: Array.from(folders, ([name, inside]) => ({ name, entries: inside })).sort((a, b) =>
      byName(a.name, b.name),
    ),
    files: files.sort((a, b) => byName(a.path, b.path)),
  };
}
