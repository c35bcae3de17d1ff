import { errorCodeOf, HoldfastError, type ErrorKind } from "@holdfast/base";
import { isMissingKey } from "./fscrypt.ts";

const kindByCode: Readonly<Record<string, ErrorKind>> = {
  ENOENT: "notFound",
  ENOTDIR: "notFound",
  EEXIST: "precondition",
  ENOTEMPTY: "precondition",
  EISDIR: "precondition",
  ENOSPC: "noSpace",
  EDQUOT: "noSpace",
  EMFILE: "tooBusy",
  ENFILE: "tooBusy",
};

const sentenceByKind: Readonly<Partial<Record<ErrorKind, string>>> = {
  notFound: "there is no such file or folder",
  precondition: "the name is already taken or the folder is not empty",
  noSpace: "the disk is full; free some space",
  dataLoss: "a file is damaged or missing",
  invalidArgument:
    "LevelDB needs a file system that can map files into memory (mmap). Choose another disk; with mergerfs, mount with cache.files=partial",
  tooBusy: "too many files are open; raise the limit of open files",
};

/**
 * LevelDB reports the cause of an error only in its message. If a system call failed, that message includes the
 * operating system's error text.
 */
const kindByLevelMessage: readonly (readonly [RegExp, ErrorKind])[] = [
  [/No space left on device|Disk quota exceeded/, "noSpace"],
  [/^IO error: .*: Too many open files( in system)?$/, "tooBusy"],
  [/^IO error: .*: No such device$/, "invalidArgument"],
  [/^Corruption: /, "dataLoss"],
  // A file that the manifest lists is missing or truncated.
  [/^IO error: .*((?<!LOCK): No such file or directory|\.ldb: Invalid argument)$/s, "dataLoss"],
];

/** Converts an error of the operating system or of LevelDB. Unknown errors count as `diskFailed`. */
export function toDiskError(action: string, cause: unknown): HoldfastError {
  if (cause instanceof HoldfastError) return cause;
  const code = errorCodeOf(cause) ?? "unknown";
  const message = innermostMessage(cause);
  if (isMissingKey(cause) || message.endsWith("Required key not available")) {
    const advice = "the folder is encrypted and locked; restart Holdfast, or run `holdfast unlock`";
    return new HoldfastError("diskFailed", `cannot ${action}: ${advice} (ENOKEY)`, { cause });
  }
  const kind = kindByCode[code] ?? kindByLevelMessage.find(([pattern]) => pattern.test(message))?.[1] ?? "diskFailed";
  const sentence = sentenceByKind[kind] ?? "the disk failed, and data that was not yet synced may be lost";
  const reason = code.startsWith("LEVEL_") ? message : code;
  return new HoldfastError(kind, `cannot ${action}: ${sentence} (${reason})`, { cause });
}

function innermostMessage(error: unknown): string {
  if (!(error instanceof Error)) return "";
  return error.cause instanceof Error ? innermostMessage(error.cause) : error.message;
}

/** Runs a file system operation and converts its error. */
export async function diskCall<T>(action: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    throw toDiskError(action, error);
  }
}
