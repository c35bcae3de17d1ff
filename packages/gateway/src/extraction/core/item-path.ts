/** Converts the paths in an archive to names in the folder tree. */
import { checkName, normaliseName, shortenedName } from "@holdfast/base";

const shownPathLengthMax = 200;

/** Splits a path into its names. The result is empty for the top of the archive, which is stored as "/" or "./". */
export function namesOf(path: string): readonly string[] {
  return path.split("/").filter((name) => name !== "" && name !== ".");
}

/**
 * Returns whether a path points outside the folder that it is extracted into. The entry "/", with which a zip from
 * Dropbox begins, stands for that folder itself.
 */
export function leavesFolder(path: string): boolean {
  const names = namesOf(path);
  return names.length > 0 && (/^([a-z]:)?\//i.test(path) || names.includes(".."));
}

/** Returns the name under which an item can be stored. Forbidden characters become "_", and a long name is shortened. */
export function storableName(stored: string, kind: { readonly isFolder: boolean }): string {
  const name = normaliseName(stored);
  if (checkName(name) === undefined) return name;
  return shortenedName(name.replaceAll(/[\p{Cc}\p{Cs}\u2028\u2029]/gu, "_"), kind) || "_";
}

/** Shortens a path for a message or a notice. */
export function shownPath(path: string): string {
  return (path.length > shownPathLengthMax ? `…${path.slice(-shownPathLengthMax)}` : path).toWellFormed();
}

/** Returns whether an item is in the folder in which the Finder stores extended attributes. */
export function isInMacFolder(path: string): boolean {
  return /^(\.\/)?__MACOSX(\/|$)/.test(path);
}

/** Returns whether a file is an AppleDouble file, in which macOS stores the extended attributes of another file. */
export function isAppleDouble(path: string, content: Uint8Array): boolean {
  return /(^|\/)\._[^/]*$/.test(path) && [0, 5, 0x16, 7].every((byte, at) => content[at] === byte);
}
