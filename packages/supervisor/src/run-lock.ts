import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, HoldfastError, ignoreSystemError, isHoldfastError } from "@holdfast/base";
import type { DirectoryLock } from "@holdfast/runtime";
import { lockNodeDirectory } from "@holdfast/runtime/node";

/** The file in `<data>/run` that holds the process id of the supervisor. */
export const pidName = "supervisor.pid";

/**
 * Locks the data directory with an operating system lock. A pid file would not be enough, because a pid means nothing
 * in another container and can be reused after a reboot. Throws `precondition` if another supervisor holds the lock.
 * Disk errors are passed on.
 */
export async function lockRunFolder(dataPath: string): Promise<DirectoryLock> {
  // The process's own umask is not restricted until the web app has been built, so restrict it temporarily.
  const mask = process.umask(0o077);
  try {
    return await lockNodeDirectory(path.join(dataPath, dataFolderNames.run));
  } catch (error) {
    if (!isHoldfastError(error) || error.reason !== "FolderInUse") throw error;
    throw alreadyRunning(dataPath, await readOwnerPid(dataPath));
  } finally {
    process.umask(mask);
  }
}

/** Throws `precondition` if another supervisor is running on this data directory. */
export async function refuseRunning(dataPath: string): Promise<void> {
  if (!existsSync(path.join(dataPath, dataFolderNames.run, "lock"))) return;
  try {
    await (await lockRunFolder(dataPath)).release();
  } catch (error) {
    // Ignore other errors here. If the disk is full, the next step frees space. Any other problem is reported when the
    // directory is claimed.
    if (isHoldfastError(error, "precondition")) throw error;
  }
}

/** Returns the process id in the pid file, or undefined if the file is missing or unreadable. */
async function readOwnerPid(dataPath: string): Promise<number | undefined> {
  return (
    Number(await readFile(path.join(dataPath, dataFolderNames.run, pidName), "utf8").catch(ignoreSystemError)) ||
    undefined
  );
}

function alreadyRunning(dataPath: string, owner: number | undefined): HoldfastError {
  return new HoldfastError(
    "precondition",
    `Holdfast is already running on ${dataPath}${owner === undefined ? "" : ` (process ${owner})`}. Stop it first, or choose another folder with --data.`,
  );
}
