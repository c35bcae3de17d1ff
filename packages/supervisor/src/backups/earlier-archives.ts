import { readdir } from "node:fs/promises";
import path from "node:path";
import { ignoreMissingFile, nodeFolderNames, unknownArchivedVersionId } from "@holdfast/base";
import { findArchives, readRecordsPosition } from "@holdfast/catalogue/archive";

/**
 * Returns the fields of `MachineCondition` that describe what a node's folder holds from before the current epoch.
 * Throws if a folder is unreadable.
 */
export async function describeEarlierArchives(nodePath: string, epoch: number) {
  const ends = (await findArchives(nodePath))
    .filter(({ isSetAside, reached }) => isSetAside || reached?.epoch !== epoch)
    .map(({ end }) => end);
  const versionIds = ends.map((end) => end?.versionId);
  // The recovery records of an earlier build can also list files that a restore has missed.
  for (const name of (await readdir(nodePath).catch(ignoreMissingFile)) ?? []) {
    if (!name.startsWith(nodeFolderNames.recoveryRecords)) continue;
    const position = await readRecordsPosition(path.join(nodePath, name));
    if (position?.idFloor !== epoch) versionIds.push(position?.versionId);
  }
  const last = ends
    .filter((end) => end !== undefined)
    .sort((one, other) => one.epoch - other.epoch || one.accessIndex - other.accessIndex)
    .at(-1);
  return {
    earlierLabelsVersionId: BigInt(Math.max(0, ...versionIds.map((id) => id ?? unknownArchivedVersionId))),
    earlierLabelsPosition: last && { idFloor: BigInt(last.epoch), changeNumber: BigInt(last.accessIndex) },
  };
}
