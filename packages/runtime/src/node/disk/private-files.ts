import { chmod, stat } from "node:fs/promises";
import { errorCodeOf, errorMessageOf } from "@holdfast/base";

/**
 * Sets the umask so that only the owner can access the files and folders that this process and its children create
 * (modes 0600 and 0700).
 */
export function makeFilesPrivate(): void {
  process.umask(0o077);
}

/**
 * Removes the permissions of other users from a folder if it exists. Returns a message if that failed, otherwise
 * undefined.
 */
export async function closeToOthers(folder: string): Promise<string | undefined> {
  try {
    const { mode } = await stat(folder);
    if ((mode & 0o077) !== 0) await chmod(folder, mode & 0o700);
    return undefined;
  } catch (error) {
    if (errorCodeOf(error) === "ENOENT") return undefined;
    const reason = errorMessageOf(error);
    return `Other users of this machine may be able to read ${folder}, because its permissions cannot be changed (${reason}).`;
  }
}
