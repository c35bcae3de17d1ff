import { describeTooOldData, HoldfastError, oldestDataFormat } from "@holdfast/base";
import { clusterTable, featureLevels, hasLevel, needsUpgrade, oldestFeatureLevel } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { hasUnmeasuredFolders } from "@holdfast/domain/tree";

/** Earlier builds gave this format to tables that contained no cluster yet, so only their rows show how old they are. */
export const formerEmptyDataFormat = 12;

/** The data format that each feature level requires. */
const formatsOfLevels: Readonly<Record<keyof typeof featureLevels, number>> = {
  first: 16,
  second: 17,
  third: 18,
};

/** Returns the oldest data format that supports the feature level of these tables. */
export function formatOfLevel(tables: TableReader): number {
  // The build that wrote older tables must not continue with them once this build has applied an entry.
  if (needsUpgrade(tables)) return formatsOfLevels.first;
  const names = Object.keys(featureLevels) as (keyof typeof featureLevels)[];
  const reached = names.filter((name) => hasLevel(tables, featureLevels[name]));
  return Math.max(oldestDataFormat, ...reached.map((name) => formatsOfLevels[name]));
}

/**
 * Throws `invalidArgument` if the tables belong to a cluster whose feature level is no longer supported, because this
 * build would apply that cluster's events incorrectly. Tables that contain no cluster yet have no feature level and are
 * accepted. The error message uses `source` to say where the tables came from.
 */
export function requireSupportedLevel(tables: TableReader, source: string): void {
  if (!hasLevel(tables, oldestFeatureLevel) && tables.get(clusterTable, []) !== undefined) throw tooOldError(source);
}

/** Like `requireSupportedLevel`, but also refuses tables that an earlier build has not finished upgrading. */
export function requireSupportedTables(tables: TableReader, source: string): void {
  requireSupportedLevel(tables, source);
  if (hasUnmeasuredFolders(tables)) throw tooOldError(source);
}

/** Returns the error for data that an earlier build must upgrade first. `source` names it, such as "This backup". */
export function tooOldError(source: string): HoldfastError {
  return new HoldfastError("invalidArgument", describeTooOldData(source));
}

/** Returns the error for data that only a later build can read. `source` names it, such as "This backup". */
export function tooNewError(source: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    `${source} was created by a newer version of Holdfast. Use that version.`,
  );
}
