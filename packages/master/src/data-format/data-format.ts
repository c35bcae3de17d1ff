import { HoldfastError } from "@holdfast/base";
import { featureLevels, hasLevel, oldestFeatureLevel } from "../domain/kernel/feature-level.ts";
import { clusterTable } from "../domain/kernel/state.ts";
import type { TableReader } from "../domain/store/tables.ts";

/**
 * The newest data format, which is the version of the tables and events, that this build supports. Any release that
 * adds to the tables or events must increase it.
 */
export const dataFormat = 13;

/** The data format of the oldest supported feature level. New tables start with it, so that older builds refuse them. */
export const oldestDataFormat = 12;

/** The data format with which each later feature level begins. */
const formatsOfLevels: Readonly<Record<keyof typeof featureLevels, number>> = {
  isolation: 13,
};

/** Returns the lowest data format that knows the feature level of these tables. */
export function formatOfLevel(tables: TableReader): number {
  const names = Object.keys(featureLevels) as (keyof typeof featureLevels)[];
  const reached = names.filter((name) => hasLevel(tables, featureLevels[name]));
  return Math.max(oldestDataFormat, ...reached.map((name) => formatsOfLevels[name]));
}

/**
 * Refuses the tables of a cluster below the oldest supported feature level, because this build would apply its events
 * incorrectly. Tables without a cluster have no level yet, and are accepted. `source` names them in the error.
 * Errors: `invalidArgument`.
 */
export function requireSupportedLevel(tables: TableReader, source: string): void {
  if (!hasLevel(tables, oldestFeatureLevel) && tables.get(clusterTable, []) !== undefined) throw tooOldError(source);
}

/** Returns the error for data from before version 0.1.0. `source` names the data, such as "This backup". */
export function tooOldError(source: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    `${source} is from a version of Holdfast before 0.1.0, which this version can't read. Nothing was changed. Start or restore it with version 0.1.0 first, wait until \`holdfast admin status\` shows feature level ${oldestFeatureLevel}, and then upgrade (see /help/administration/upgrade in the web app)`,
  );
}
