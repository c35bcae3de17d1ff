import { featureLevels, refused } from "@holdfast/base";
import type { Refusal } from "./decision.ts";
import type { EventOf } from "./events.ts";
import { counterTable, readCounter } from "./state.ts";
import type { TableReader, Tables } from "../store/tables.ts";

export { featureLevels, newestFeatureLevel, oldestFeatureLevel } from "@holdfast/base";

const counter = "featureLevel";
const isolationCounter = "featureLevel:10:lastEntryId";

/** The level that the cluster has reached. */
export function readLevel(tables: TableReader): number {
  return readCounter(tables, counter);
}

/** The event that leads to a level; none if the cluster has it, because the level never falls. */
export function eventsToReach(tables: TableReader, level: number): readonly EventOf<"featureLevelRaised">[] {
  return hasLevel(tables, level) ? [] : [{ kind: "featureLevelRaised", level }];
}

/** Whether the events of a level may be written. */
export function hasLevel(tables: TableReader, level: number): boolean {
  return readLevel(tables) >= level;
}

/** The refusal of a command that needs a level which the cluster has not reached; otherwise undefined. */
export function checkFeatureLevel(
  tables: TableReader,
  level: number,
): { readonly ok: false; readonly error: Refusal } | undefined {
  if (hasLevel(tables, level)) return undefined;
  return refused({
    kind: "precondition",
    message: "This works once every machine of the cluster has been upgraded. Nothing was changed.",
  });
}

/** The last entry id that was issued below feature level 10, or 0 until then. Indexes of that level lack these entries at first. */
export function lastEntryIdBeforeIsolation(tables: TableReader): number {
  return readCounter(tables, isolationCounter);
}

/** Stores the level. */
export function evolveFeatureLevelRaised(tables: Tables, { level }: EventOf<"featureLevelRaised">): void {
  if (level >= featureLevels.isolation && !hasLevel(tables, featureLevels.isolation))
    tables.set(counterTable, [isolationCounter], { value: readCounter(tables, "id:entry") });
  tables.set(counterTable, [counter], { value: level });
}
