import type { ZipEntry } from "./use-reading.ts";

/** What one folder of a zip holds. The paths of entries are relative to the folder that has them. */
interface ZipFolder {
  readonly folders: readonly { readonly name: string; readonly entries: readonly ZipEntry[] }[];
  readonly files: readonly ZipEntry[];
}

const byName = new Intl.Collator(undefined, { numeric: true }).compare;

/** Sorts entries into the top folder and its subfolders, which a zip need not list. Names may occur twice. */
export function topFolderOf(entries: readonly ZipEntry[]): ZipFolder {
  const folders = new Map<string, ZipEntry[]>();
  const files: ZipEntry[] = [];
  for (const entry of entries) {
    // Split the path after its first name. Some programs write backslashes or leading slashes.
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
