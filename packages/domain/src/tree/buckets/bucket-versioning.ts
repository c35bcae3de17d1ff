import { must, retentionModes } from "@holdfast/base";
import { readRetentionLimitDays } from "../../cluster/setup/retention-limit.ts";
import { readCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { later, optionalFlag, optionalText, optionalUint, record } from "../../store/value-codec.ts";
import { entryTable } from "../entries/entries.ts";
import { ownerOf, resolveOwnerId } from "../entries/new-owners.ts";

/** See `holdfast.model.v1.Versioning`. */
export interface Versioning {
  readonly isSuspended?: boolean | undefined;
  readonly hasObjectLock?: boolean | undefined;
  /** One of `retentionModes`. It is absent if there is no default retention. */
  readonly defaultMode?: string | undefined;
  readonly defaultDays?: number | undefined;
  readonly defaultYears?: number | undefined;
}

/** The versioning settings of folders with `hasVersioning`; key: entry id. */
export const versioningTable = defineTable({
  name: "versioning",
  tag: 0x4b,
  keyParts: [idPart],
  value: record<Versioning>({
    isSuspended: optionalFlag,
    hasObjectLock: later(optionalFlag),
    defaultMode: later(optionalText),
    defaultDays: later(optionalUint),
    defaultYears: later(optionalUint),
  }),
});

/** Counts how often versioning has been set on any folder. */
export const versioningCounter = "versioning:set";

/** Returns whether any folder has ever had versioning. If not, commands can skip the search for versioning settings. */
export function isVersioningUsed(tables: TableReader): boolean {
  return readCounter(tables, versioningCounter) > 0;
}

/** Versioning settings together with the id of the folder that they are set on. */
export type PlacedVersioning = Versioning & { readonly entryId: number };

/**
 * Returns the versioning settings that apply in a folder. The nearest folder with Object Lock takes precedence, so that
 * no outer folder can turn Object Lock off. If no folder has Object Lock, the settings of the outermost versioned
 * folder apply. With Object Lock, the default retention is the strictest combination of the defaults of all enclosing
 * buckets.
 */
export function versioningIn(tables: TableReader, folderId: number): PlacedVersioning | undefined {
  if (!isVersioningUsed(tables)) return undefined;
  const all: PlacedVersioning[] = [];
  for (let id = folderId; id !== 0;) {
    const folder = tables.get(entryTable, [id]);
    if (folder?.hasVersioning === true) all.push({ ...tables.get(versioningTable, [id]), entryId: id });
    id = folder?.parentId ?? 0;
  }
  const locked = all.find(({ hasObjectLock }) => hasObjectLock === true);
  if (locked === undefined) return all.at(-1);
  return { entryId: locked.entryId, hasObjectLock: true, ...strictestDefault(tables, all) };
}

/**
 * Combines the default retentions of nested buckets into the strictest mode and the longest period, capped at the
 * administrator's limit. A bucket that is being transferred is ignored, because `forgetDefaultRetention` is about to
 * remove its default retention.
 */
function strictestDefault(tables: TableReader, buckets: readonly PlacedVersioning[]): Versioning {
  const isTransferred = (entryId: number) => {
    const folder = must(tables.get(entryTable, [entryId]), "a bucket exists");
    return resolveOwnerId(tables, folder.ownerId).ownerId !== ownerOf(tables, folder);
  };
  const defaults = buckets.filter(({ defaultMode, entryId }) => defaultMode !== undefined && !isTransferred(entryId));
  const [longest] = defaults.toSorted((one, other) => defaultDaysOf(other) - defaultDaysOf(one));
  if (longest === undefined) return {};
  const { compliance, governance } = retentionModes;
  const defaultMode = defaults.some((one) => one.defaultMode === compliance) ? compliance : governance;
  const limitDays = readRetentionLimitDays(tables);
  const { defaultDays, defaultYears } = longest;
  return defaultDaysOf(longest) > limitDays
    ? { defaultMode, defaultDays: limitDays }
    : { defaultMode, defaultDays, defaultYears };
}

/** Returns the length of the default retention in days, or 0 if there is none. A year counts as 365.25 days. */
export function defaultDaysOf({ defaultDays = 0, defaultYears = 0 }: Versioning): number {
  return defaultDays + 365.25 * defaultYears;
}

/**
 * Returns whether two folders have the same default retention. This is also true if neither folder has a default
 * retention.
 */
export function haveSameDefault(one: Versioning, other: Versioning): boolean {
  return one.defaultMode === other.defaultMode && defaultDaysOf(one) === defaultDaysOf(other);
}

/**
 * Removes a bucket's default retention when the bucket is transferred, because the new owner has not agreed to that
 * retention.
 */
export function forgetDefaultRetention(tables: Tables, entryId: number): void {
  if (tables.get(versioningTable, [entryId])?.defaultMode !== undefined)
    tables.set(versioningTable, [entryId], { hasObjectLock: true });
}

/**
 * Returns whether versioning is enabled in a folder. If so, every write creates a version that is never deleted
 * automatically.
 */
export function isVersioningEnabled(tables: TableReader, folderId: number): boolean {
  const versioning = versioningIn(tables, folderId);
  return versioning !== undefined && versioning.isSuspended !== true;
}
