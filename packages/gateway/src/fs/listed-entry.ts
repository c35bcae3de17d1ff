import { must } from "@holdfast/base";
import type { FoundEntry } from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";

/** An entry and the path of its folder. For an entry in the trash, this is the folder from which it was deleted. */
export interface ListedEntry {
  readonly entry: Entry;
  readonly folderPath: string;
}

/** Converts an entry that a query has found. */
export function listedEntryOf({ entry, folderPath }: FoundEntry): ListedEntry {
  return { entry: must(entry, "a found entry is in the answer"), folderPath };
}

/** Returns the full path of a listed entry. */
export function pathOf({ entry, folderPath }: ListedEntry): string {
  return `${folderPath === "/" ? "" : folderPath}/${entry.name}`;
}

/**
 * Returns the path of the folder that contains an entry. `ancestors` must begin with the caller's top folder, as
 * returned by `FileSystem.stat`.
 */
export function folderPathOf(ancestors: readonly Entry[]): string {
  const names = ancestors.slice(1).map(({ name }) => name);
  return `/${names.join("/")}`;
}

/** The largest page of entries that the masters return. */
export const pageEntriesMax = 1000;
