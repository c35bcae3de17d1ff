import type { AccountPrincipal } from "@holdfast/base";
import type { Version } from "./versions.ts";

/** What the rules need to know of a version. */
export type DatedVersion = Pick<Version, "createdAtMs" | "isKept" | "appPasswordId" | "listedAs">;

/** Whether a version may be deleted without anybody being asked: it is not pinned, and no versioned bucket lists it. */
export function isDispensable({ isKept, listedAs }: DatedVersion): boolean {
  return !isKept && listedAs === undefined;
}

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** How long after it was replaced a version is safe from thinning, and the last of a day from a full quota. */
export const protectedMs = 30 * dayMs;

/** Versions of a file that one writer can have besides the last of each hour. */
export const recentVersionsMax = 32;

/** How much an older version is missed when it is gone. The numbers are stored in keys. */
export const versionRank = { withinHour: 0, lastOfHour: 1, lastOfDay: 2 } as const;
export type VersionRank = (typeof versionRank)[keyof typeof versionRank];

/**
 * The rank of a version that `next` follows. Somebody else's version that a restricted app password has overwritten counts
 * as the last of its day. Otherwise a program could fill the quota, and let the owner's next upload remove it.
 */
export function rankOf(version: DatedVersion, next: DatedVersion): VersionRank {
  const isOverwrittenByProgram = next.appPasswordId !== undefined && next.appPasswordId !== version.appPasswordId;
  if (isOverwrittenByProgram || isLastOf(dayMs, version, next)) return versionRank.lastOfDay;
  return isLastOf(hourMs, version, next) ? versionRank.lastOfHour : versionRank.withinHour;
}

/**
 * The versions that a save removes, given all of the file, oldest first, with the new one. Each restricted app password
 * has a limit of its own, so its saves remove only what it wrote. Pinned versions and the last of each hour stay.
 */
export function pushedOut<V extends DatedVersion>(versions: readonly V[]): V[] {
  const writerId = versions.at(-1)?.appPasswordId;
  const counted = versions.filter((version, position) => {
    const next = versions[position + 1];
    return (
      version.listedAs === undefined &&
      version.appPasswordId === writerId &&
      (next === undefined || !isLastOf(hourMs, version, next))
    );
  });
  const excessCount = Math.max(0, counted.length - recentVersionsMax);
  return counted.slice(0, -1).filter(isDispensable).slice(0, excessCount);
}

/** Each period is a multiple of the next, so no tier deletes a version that an older tier would want. */
const tiers = [
  { ageMs: 365 * dayMs, periodMs: 28 * dayMs },
  { ageMs: 90 * dayMs, periodMs: 7 * dayMs },
  { ageMs: protectedMs, periodMs: dayMs },
];

/**
 * The versions, given oldest first, that age has made dispensable: of each period only the last stays. Age counts from
 * when a version was replaced. The current version and kept ones always stay.
 */
export function thinnedOut<V extends DatedVersion>(versions: readonly V[], nowMs: number): V[] {
  return versions.filter((version, position) => {
    const next = versions[position + 1];
    if (!isDispensable(version) || next === undefined) return false;
    const periodMs = tiers.find(({ ageMs }) => nowMs - next.createdAtMs >= ageMs)?.periodMs;
    return periodMs !== undefined && !isLastOf(periodMs, version, next);
  });
}

/** Periods are counted from 1970 in UTC. */
function isLastOf(periodMs: number, version: DatedVersion, next: DatedVersion): boolean {
  return Math.floor(version.createdAtMs / periodMs) !== Math.floor(next.createdAtMs / periodMs);
}

/** Above the ids of app passwords, which have 48 bits. */
const firstGuestWriterId = 2 ** 49;

/**
 * A context with its writer as they count among an owner's files. Only owners delete permanently, so everybody else is like
 * a restricted app password: their saves push out, and make give way, only their own versions.
 */
export function withWriterIn<C extends { readonly writer: AccountPrincipal }>(ownerId: number, context: C): C {
  const { writer } = context;
  if (writer.userId === ownerId || writer.appPasswordId !== undefined) return context;
  return { ...context, writer: { ...writer, appPasswordId: firstGuestWriterId + writer.userId } };
}
