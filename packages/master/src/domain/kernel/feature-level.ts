import { featureLevels } from "@holdfast/base";
import type { EventOf } from "./events.ts";
import { refuse, type Refused } from "./refusals.ts";
import { readCounter, setCounter } from "./state.ts";
import type { TableReader, Tables } from "../store/tables.ts";

export { featureLevels, newestFeatureLevel, oldestFeatureLevel } from "@holdfast/base";

const counter = "featureLevel";
const isolationCounter = "featureLevel:10:lastEntryId";

/** The level that the cluster has reached. */
export function readLevel(tables: TableReader): number {
  return readCounter(tables, counter);
}

/** Returns the event that raises the cluster to a level, or no event if it already has that level or a higher one. */
export function eventsToReach(tables: TableReader, level: number): readonly EventOf<"featureLevelRaised">[] {
  return hasLevel(tables, level) ? [] : [{ kind: "featureLevelRaised", level }];
}

/** Whether the events of a level may be written. */
export function hasLevel(tables: TableReader, level: number): boolean {
  return readLevel(tables) >= level;
}

/** Refuses a command that needs a level which the cluster has not reached. Returns undefined otherwise. */
export function checkFeatureLevel(tables: TableReader, level: number): Refused | undefined {
  if (hasLevel(tables, level)) return undefined;
  return refuse("precondition", "This works once every machine of the cluster has been upgraded.");
}

/** The last entry id that was issued below feature level 10, or 0 until then. Indexes of that level lack these entries at first. */
export function lastEntryIdBeforeIsolation(tables: TableReader): number {
  return readCounter(tables, isolationCounter);
}

/** Stores the level. */
export function evolveFeatureLevelRaised(tables: Tables, { level }: EventOf<"featureLevelRaised">): void {
  if (level >= featureLevels.isolation && !hasLevel(tables, featureLevels.isolation))
    setCounter(tables, isolationCounter, readCounter(tables, "id:entry"));
  setCounter(tables, counter, level);
}
