import { HoldfastError, type ErrorKind } from "@holdfast/base";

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

/** LevelDB's errors tell their reason only in words, which are the system's where the system refused. */
const kindByWordsOfLevel: readonly (readonly [RegExp, ErrorKind])[] = [
  [/No space left on device|Disk quota exceeded/, "noSpace"],
  [/^IO error: .*: No such device$/, "invalidArgument"],
  [/^Corruption: /, "dataLoss"],
  // A file that another one names is missing, or shorter than that one says.
  [/^IO error: .*((?<!LOCK): No such file or directory|\.ldb: Invalid argument)$/s, "dataLoss"],
];

/** Converts an error of the operating system or of LevelDB. Unknown errors count as `diskFailed`. */
export function toDiskError(action: string, cause: unknown): HoldfastError {
  if (cause instanceof HoldfastError) return cause;
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "unknown";
  const words = innermostMessage(cause);
  const kind = kindByCode[code] ?? kindByWordsOfLevel.find(([pattern]) => pattern.test(words))?.[1] ?? "diskFailed";
  const sentence = sentenceByKind[kind] ?? "the disk failed; what was not synced before may be gone";
  const reason = code.startsWith("LEVEL_") ? words : code;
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
