import { refused } from "@holdfast/base";
import type { Refusal } from "./decision.ts";
import type { EventOf } from "./events.ts";
import { counterTable, readCounter } from "./state.ts";
import type { TableReader, Tables } from "./tables.ts";

/** A master stops at an event or field that it does not know, so new ones wait for their level. Earlier releases have 0. */
export const featureLevels = { sharedContent: 1 } as const;

/** The highest level that this build knows. */
export const newestFeatureLevel = Math.max(...Object.values(featureLevels));

const counter = "featureLevel";

/** Whether the events of a level may be written. */
export function hasLevel(tables: TableReader, level: number): boolean {
  return readCounter(tables, counter) >= level;
}

/** The refusal of a command that needs a level which the cluster has not reached; otherwise undefined. */
export function levelFault(
  tables: TableReader,
  level: number,
): { readonly ok: false; readonly error: Refusal } | undefined {
  if (hasLevel(tables, level)) return undefined;
  return refused({
    kind: "precondition",
    message: "This works once every machine of the cluster has been upgraded. Nothing was changed.",
  });
}

/** Stores the level. */
export function evolveFeatureLevelRaised(tables: Tables, { level }: EventOf<"featureLevelRaised">): void {
  tables.set(counterTable, [counter], { value: level });
}
