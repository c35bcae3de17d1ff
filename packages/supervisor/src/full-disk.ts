import { randomBytes } from "node:crypto";
import { readdir, rm, statfs, writeFile } from "node:fs/promises";
import path from "node:path";
import {
  dataFolderNames,
  formatBytes,
  HoldfastError,
  ignoreSystemError,
  masterReserveBytes,
  roleFolderPattern,
} from "@holdfast/base";
import { ballastFileName } from "@holdfast/runtime";
import { toDiskError } from "@holdfast/runtime/node";

/**
 * An upper bound for the data that the supervisor writes at startup: its lock, pid files, ports, a secret and a
 * certificate.
 */
const startBytes = 256 * 1024;

/**
 * Frees space if the disk is too full for Holdfast to start. The ballast files, thumbnails, search index and rotated
 * logs are deleted first. The current logs are deleted only if more space is still needed. Call this function only
 * while no process is using the data directory.
 */
export async function makeRoomToStart(dataPath: string, report: (line: string) => void): Promise<void> {
  if (await hasRoomToStart(dataPath)) return;
  const inFolder = async (folder: string, pattern: RegExp): Promise<readonly string[]> =>
    ((await readdir(folder).catch(ignoreSystemError)) ?? [])
      .filter((name) => pattern.test(name))
      .map((name) => path.join(folder, name));
  const runPath = path.join(dataPath, dataFolderNames.run);
  await removeAll([
    ...(await inFolder(dataPath, roleFolderPattern)).map((folder) => path.join(folder, ballastFileName)),
    ...(await inFolder(path.join(dataPath, "cache"), /^(thumbnails-\d+$|search-\d+-)/)),
    ...(await inFolder(runPath, /\.log\.1$/)),
  ]);
  if (!(await hasRoomToStart(dataPath))) await removeAll(await inFolder(runPath, /\.log$/));
  report(
    `The disk of ${dataPath} is full, so Holdfast has released its reserved space. ` +
      "Users can read and delete files, but cannot upload until there is free space.",
  );
}

/** Attempts a real write, because free space alone does not reveal disk quotas or exhausted inodes. */
async function hasRoomToStart(dataPath: string): Promise<boolean> {
  const probe = path.join(dataPath, ".probe-space");
  try {
    await writeFile(probe, randomBytes(startBytes));
    return true;
  } catch (error) {
    // Errors other than a full disk are ignored here, because the first real write will report them.
    return toDiskError("write", error).kind !== "noSpace";
  } finally {
    await removeAll([probe]);
  }
}

/**
 * Deletes files and folders, ignoring failures. If this frees too little space, startup later fails with a message
 * about the full disk.
 */
async function removeAll(paths: readonly string[]): Promise<void> {
  await Promise.allSettled(paths.map((each) => rm(each, { recursive: true, force: true })));
}

/** Returns the error for a start that failed because the disk is full, or undefined for any other cause. */
export function explainFullDisk(cause: unknown, dataPath: string): HoldfastError | undefined {
  if (toDiskError("start", cause).kind !== "noSpace") return undefined;
  return new HoldfastError(
    "noSpace",
    `The disk of ${dataPath} is full, and Holdfast has no more space to release. Your data is safe. ` +
      "Free up at least 50 MB, for example by deleting an old backup from the backups folder, and start again.",
    { cause },
  );
}

/**
 * Checks that a non-urgent write leaves the masters' reserved space untouched. Without that space the masters would
 * fail, and nobody could delete anything. An urgent write may use `reserveShare` of that space.
 * Errors: `noSpace`, or a file system error.
 */
export async function requireSpareRoom(folder: string, lengthBytes: number, reserveShare = 0): Promise<void> {
  const { blocks, bavail, bsize } = await statfs(folder);
  if (bavail * bsize - lengthBytes >= (1 - reserveShare) * masterReserveBytes(blocks * bsize)) return;
  throw new HoldfastError(
    "noSpace",
    `The disk is nearly full. The remaining ${formatBytes(bavail * bsize)} are reserved for the masters.`,
  );
}
