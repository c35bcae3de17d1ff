import { featureLevels, upgradePendingMessage } from "@holdfast/base";
import type { EventOf } from "./events.ts";
import { refuse, type Refused } from "./refusals.ts";
import { readCounter, setCounter } from "./state.ts";
import type { TableReader, Tables } from "../store/tables.ts";

export { featureLevels, newestFeatureLevel, oldestFeatureLevel } from "@holdfast/base";

const counter = "featureLevel";
const isolationCounter = "featureLevel:10:lastEntryId";

/** Returns the feature level that the cluster has reached. */
export function readLevel(tables: TableReader): number {
  return readCounter(tables, counter);
}

/**
 * Returns the event that raises the cluster's feature level to `level`. Returns no event if the cluster is already at
 * that level or higher.
 */
export function eventsToReach(tables: TableReader, level: number): readonly EventOf<"featureLevelRaised">[] {
  return hasLevel(tables, level) ? [] : [{ kind: "featureLevelRaised", level }];
}

/** Whether the events of a level may be written. */
export function hasLevel(tables: TableReader, level: number): boolean {
  return readLevel(tables) >= level;
}

/** Refuses a command that requires a feature level that the cluster has not reached. Returns undefined otherwise. */
export function checkFeatureLevel(tables: TableReader, level: number): Refused | undefined {
  if (hasLevel(tables, level)) return undefined;
  return refuse("precondition", upgradePendingMessage);
}

/**
 * Returns the last entry id that was issued before feature level 10, or 0 if the cluster has not reached that level.
 * Entries up to this id are initially missing from the indexes that level 10 introduced.
 */
export function lastEntryIdBeforeIsolation(tables: TableReader): number {
  return readCounter(tables, isolationCounter);
}

/** Stores the new feature level. */
export function evolveFeatureLevelRaised(tables: Tables, { level }: EventOf<"featureLevelRaised">): void {
  if (level >= featureLevels.isolation && !hasLevel(tables, featureLevels.isolation))
    setCounter(tables, isolationCounter, readCounter(tables, "id:entry"));
  setCounter(tables, counter, level);
}
