import type { Logger } from "@holdfast/observability";
import type { Disk } from "@holdfast/runtime";
import { identityName } from "./identity.ts";

/** The name of a marker file, which means that the log in this folder must no longer be used. */
const renewalName = "renewal";
const setAsideSuffix = ".set-aside";
const logNames = /^(identity|identity\.new|log-[0-9a-f]{16})$/;

/** Marks the log to be set aside the next time it is opened. Resolves once the mark is durable. */
export async function requestRenewal(disk: Disk, directory: string): Promise<void> {
  const file = await disk.open(`${directory}/${renewalName}`, "openOrCreate");
  await file.close();
  await disk.syncDirectory(directory);
}

/** Whether a renewal was requested and is not complete. */
export async function isRenewalRequested(disk: Disk, directory: string): Promise<boolean> {
  return (await disk.stat(`${directory}/${renewalName}`)) !== undefined;
}

/**
 * Renames all of the current log's files, so that a new log can be created in the folder. The renamed files stay
 * available for manual recovery, but files from an earlier renewal are deleted. The call can be repeated after a crash.
 */
export async function setLogAside(disk: Disk, directory: string, logger: Logger): Promise<void> {
  const names = await disk.list(directory);
  const current = names.filter((name) => logNames.test(name));
  // Identity files are deleted and renamed last. If both exist, the renamed files therefore belong to an earlier log.
  // If only the current one exists, they belong to the current log, and a crash interrupted the renaming.
  if (names.includes(identityName) && names.includes(identityName + setAsideSuffix)) {
    const earlier = names.filter((name) => name.endsWith(setAsideSuffix));
    for (const name of identityLast(earlier)) await disk.remove(`${directory}/${name}`);
  }
  for (const name of identityLast(current))
    await disk.rename(`${directory}/${name}`, `${directory}/${name}${setAsideSuffix}`);
  await disk.syncDirectory(directory);
  logger.error("raft.log_set_aside", { directory, files: current.length });
}

function identityLast(names: readonly string[]): readonly string[] {
  const isIdentity = (name: string): boolean => name === identityName || name === identityName + setAsideSuffix;
  return [...names.filter((name) => !isIdentity(name)), ...names.filter(isIdentity)];
}

/** Marks the renewal as complete, after the new log was created. */
export async function endRenewal(disk: Disk, directory: string): Promise<void> {
  await disk.remove(`${directory}/${renewalName}`);
  await disk.syncDirectory(directory);
}
