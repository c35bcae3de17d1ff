import { HoldfastError, isHoldfastError, isSystemError, type ErrorKind } from "@holdfast/base";
import { displayPath } from "./escaped-name.ts";

/** Error kind (which determines the exit code) and message for the system's error codes. */
const meanings: Readonly<Record<string, readonly [ErrorKind, string]>> = {
  EACCES: ["denied", "permission denied"],
  EPERM: ["denied", "permission denied"],
  EROFS: ["denied", "this disk is read-only"],
  ENOENT: ["notFound", "it is not there (any more)"],
  ENOTDIR: ["notFound", "a part of its path is no folder"],
  EEXIST: ["nameTaken", "something else has that name"],
  EISDIR: ["nameTaken", "a folder has that name"],
  ENOTEMPTY: ["nameTaken", "a folder has that name"],
  ENOSPC: ["noSpace", "no space is left on this disk"],
  EDQUOT: ["noSpace", "your quota on this disk is used up"],
  EFBIG: ["tooLarge", "this disk takes no file of that size"],
  ENAMETOOLONG: ["invalidArgument", "the name is too long for this disk"],
  ELOOP: ["invalidArgument", "its links lead in a circle"],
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
