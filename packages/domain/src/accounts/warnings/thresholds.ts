/**
 * Decides when changes count as a mass change. The masters apply these rules to committed events, so changing a number
 * requires a new feature level. The guide to rewinding lists the measurements behind the numbers.
 */
import { dayMs, hourMs, minuteMs } from "@holdfast/base";
import type { Damage, Period } from "./state.ts";

const recentMs = 10 * minuteMs;

/** The longest time for which a change is counted. */
export const countedForMs = dayMs;

/** A threshold is reached by `count` files, or by a quarter of the owner's files if that is at least `countMin`. */
const thresholds = [
  { withinMs: recentMs, count: 200, countMin: 20 },
  { withinMs: countedForMs, count: 500, countMin: 100 },
];

const sharedIdsMax = 8;

/** Combines two summaries. The changes in `later` must not have started before those in `earlier`. */
export function addDamage(earlier: Damage, later: Damage): Damage {
  const differsAt = earlier.folderIds.findIndex((id, depth) => id !== later.folderIds[depth]);
  return {
    fileCount: earlier.fileCount + later.fileCount,
    lostCount: earlier.lostCount + later.lostCount,
    firstDateMs: earlier.firstDateMs,
    lastDateMs: later.lastDateMs,
    storedDateMs: Math.max(earlier.storedDateMs, later.storedDateMs < earlier.firstDateMs ? later.storedDateMs : 0),
    folderIds: differsAt === -1 ? earlier.folderIds : earlier.folderIds.slice(0, differsAt),
    sharedIds: [...new Set([...earlier.sharedIds, ...later.sharedIds])].slice(0, sharedIdsMax),
  };
}

function addPeriods(earlier: Period, later: Period): Period {
  return { ...addDamage(earlier, later), atMs: earlier.atMs, weight: earlier.weight + later.weight };
}

/** Adds a change to a tally's periods. Old periods are merged or dropped, so there are never more than 36. */
export function withChange(periods: readonly Period[], change: Period): readonly Period[] {
  const merged: Period[] = [];
  for (const period of [...periods, change]) {
    const ageMs = change.atMs - period.atMs;
    if (ageMs >= countedForMs) continue;
    const last = merged.at(-1);
    const lengthMs = ageMs < recentMs ? minuteMs : hourMs;
    if (last === undefined || period.atMs - last.atMs >= lengthMs) merged.push(period);
    else merged[merged.length - 1] = addPeriods(last, period);
  }
  return merged;
}

/**
 * Returns the changes that reach a threshold, or undefined if they reach none. `ownedCount` is the number of files that
 * the owner has, including those in the trash.
 */
export function findMassChange(periods: readonly Period[], ownedCount: number): Period | undefined {
  const nowMs = periods.at(-1)?.atMs ?? 0;
  for (const { withinMs, count, countMin } of thresholds) {
    const within = periods.filter(({ atMs }) => nowMs - atMs < withinMs);
    const weight = within.reduce((sum, period) => sum + period.weight, 0);
    if (weight >= Math.min(count, Math.max(countMin, ownedCount / 4))) return within.reduce(addPeriods);
  }
  return undefined;
}
