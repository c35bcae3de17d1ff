import { HoldfastError, isHoldfastError, isSystemError, type ErrorKind } from "@holdfast/base";
import { displayPath } from "./escaped-name.ts";

/** Maps each system error code to an error kind and a message. The kind determines the exit code. */
const meanings: Readonly<Record<string, readonly [ErrorKind, string]>> = {
  EACCES: ["denied", "permission denied"],
  EPERM: ["denied", "permission denied"],
  EROFS: ["denied", "this disk is read-only"],
  ENOENT: ["notFound", "no such file or folder"],
  ENOTDIR: ["notFound", "part of the path is not a folder"],
  EEXIST: ["nameTaken", "an item with that name already exists"],
  EISDIR: ["nameTaken", "a folder with that name already exists"],
  ENOTEMPTY: ["nameTaken", "a folder with that name already exists"],
  EBUSY: ["locked", "another app is using it"],
  ENOSPC: ["noSpace", "no space is left on this disk"],
  EDQUOT: ["noSpace", "your quota on this disk is used up"],
  EFBIG: ["tooLarge", "the file is too large for this disk"],
  ENAMETOOLONG: ["invalidArgument", "the name is too long for this disk"],
  ELOOP: ["invalidArgument", "too many levels of symbolic links"],
  EIO: ["diskFailed", "this disk reports a read or write error"],
};

/**
 * Converts a local error to a message such as `/home/x/y cannot be read: permission denied.` A HoldfastError is
 * returned unchanged.
 */
export function localFailure(thrown: unknown, path: Uint8Array | string, verb: "read" | "written"): HoldfastError {
  if (isHoldfastError(thrown)) return thrown;
  const code = isSystemError(thrown) ? thrown.code : undefined;
  const [kind, reason] = meanings[code ?? ""] ?? ["internal", code ?? String(thrown)];
  const shown = displayPath(typeof path === "string" ? Buffer.from(path) : path);
  return new HoldfastError(kind, `${shown} cannot be ${verb}: ${reason}.`, { cause: thrown });
}

/** Runs local file operations and adds the path to their errors. */
export async function locally<T>(
  path: Uint8Array | string,
  verb: "read" | "written",
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (thrown) {
    throw localFailure(thrown, path, verb);
  }
}
