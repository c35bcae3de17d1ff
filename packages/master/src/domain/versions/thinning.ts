import { findAlive } from "../access/find-entry.ts";
import type { Decision } from "../decision.ts";
import { featureLevels, hasLevel } from "../feature-level.ts";
import { versionPurged } from "../namespace/decide-purge.ts";
import { entryTable } from "../namespace/state.ts";
import { versionsOf, type Version } from "../namespace/versions.ts";
import type { TableReader } from "../tables.ts";

const dayMs = 86_400_000;

/** Each period is a multiple of the next, so no tier deletes a version that an older tier would want. */
const tiers = [
  { ageMs: 365 * dayMs, periodMs: 28 * dayMs },
  { ageMs: 90 * dayMs, periodMs: 7 * dayMs },
  { ageMs: 30 * dayMs, periodMs: dayMs },
];

/**
 * The versions, given oldest first, that age has made dispensable: of each period only the last stays. Age counts from
 * when a version was replaced. The current version and kept ones always stay.
 */
export function thinnedOut<V extends Pick<Version, "createdAtMs" | "isKept">>(
  versions: readonly V[],
  nowMs: number,
): V[] {
  return versions.filter(({ createdAtMs, isKept }, position) => {
    const replacedAtMs = versions[position + 1]?.createdAtMs;
    if (isKept || replacedAtMs === undefined) return false;
    const periodMs = tiers.find(({ ageMs }) => nowMs - replacedAtMs >= ageMs)?.periodMs;
    return periodMs !== undefined && Math.floor(createdAtMs / periodMs) === Math.floor(replacedAtMs / periodMs);
  });
}

/** Deletes the dispensable versions of one file. Files in the trash stay as they are. */
export function decideThinVersions(tables: TableReader, entryId: number, nowMs: number): Decision {
  const entry = hasLevel(tables, featureLevels.sharedContent) ? tables.get(entryTable, [entryId]) : undefined;
  if (entry === undefined || !findAlive(tables, entryId, { kind: "cluster" }, "change").ok)
    return { events: [], outcome: {} };
  // Versions without an author are from before the upgrade, when nobody could see or keep them.
  const dispensable = thinnedOut([...versionsOf(tables, entry)], nowMs).filter(
    ({ authorId }) => authorId !== undefined,
  );
  return { events: dispensable.map(versionPurged), outcome: {} };
}
