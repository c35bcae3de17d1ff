/** Decides what an import has to do for one key, by comparing the key's history on the source and in Holdfast. */
import { checkKey } from "@holdfast/base";

/** A version or delete marker. Items with the same `originId` are the same item on both sides. */
interface Item {
  readonly isDeleteMarker: boolean;
  readonly sizeBytes: number;
  /** Undefined for an item in Holdfast that was not imported. */
  readonly originId: string | undefined;
}

/** A version or delete marker on the source. */
export interface SourceItem extends Item {
  readonly key: string;
  /** Undefined if the bucket has never had versioning. */
  readonly versionId: string | undefined;
  readonly etag: string;
  readonly modifiedAtMs: number;
  readonly originId: string;
}

/** A retention and a legal hold. See `holdfast.model.v1.ObjectLock`. */
export interface Lock {
  readonly retentionMode?: string | undefined;
  readonly retainUntilMs?: number | undefined;
  readonly hasLegalHold?: boolean | undefined;
}

/** A version or delete marker in Holdfast. The tags and the lock are those that were last imported. */
export interface TargetItem extends Item {
  readonly itemId: bigint;
  readonly tagsCrc32: number;
  readonly lock: Lock | undefined;
  /** Set if the version was imported from another server or bucket, or through another URL. */
  readonly isFromOtherSource?: boolean;
  /** Set if the tags have been changed in Holdfast. */
  readonly isRetagged?: boolean;
  /** Set if Holdfast has lost the content. */
  readonly isLost?: boolean;
}

/** The versions and delete markers of a key on both sides, oldest first. */
export interface KeyHistories {
  readonly key: string;
  readonly source: readonly SourceItem[];
  readonly target: readonly TargetItem[];
  /** The origin id of the newest item that an earlier run has imported, if the journal has it. */
  readonly recordedId?: string | undefined;
}

/** A difference that the import does not remove. Each finding is the code of a reason in the report. */
export type Finding =
  | "invalidKey"
  | "folderWithContent"
  | "folderHistory"
  | "changedInHoldfast"
  | "removedInHoldfast"
  | "olderVersionMissing"
  | "deletedOnSource"
  | "currentVersionDiffers"
  | "sizeDiffers";

/** What to do for one key. */
export interface KeyPlan {
  /** The items to copy, oldest first. */
  readonly pending: readonly SourceItem[];
  /** The versions that Holdfast already has, without delete markers. */
  readonly imported: readonly { readonly source: SourceItem; readonly target: TargetItem }[];
  readonly findings: readonly Finding[];
  /** The origin id of the newest source item that Holdfast has. */
  readonly doneId?: string | undefined;
  /** Set if copying the pending items replaces something that was not imported from this source. */
  readonly isOverwriting?: boolean;
}

/** The options that a plan depends on. */
export interface PlanOptions {
  /** Whether a new version from the source may replace an object that was changed in Holdfast. */
  readonly overwrites: boolean;
}

/**
 * Plans the import of a key. Versions can only be appended in Holdfast, so the plan continues after the newest source
 * item that Holdfast has. It never deletes anything.
 */
export function planKey(histories: KeyHistories, options: PlanOptions): KeyPlan {
  if (checkKey(histories.key) !== undefined) return nothing("invalidKey");
  return histories.key.endsWith("/") ? planFolder(histories, options) : planObject(histories, options);
}

function nothing(...findings: readonly Finding[]): KeyPlan {
  return { pending: [], imported: [], findings };
}

/** Folders have no versions in Holdfast, so only the current state is imported. */
function planFolder(histories: KeyHistories, options: PlanOptions): KeyPlan {
  const { source, target } = histories;
  const newest = source.at(-1);
  if (newest !== undefined && newest.sizeBytes > 0) return nothing("folderWithContent");
  const current = newest === undefined || newest.isDeleteMarker ? [] : [newest];
  const isOwnFolder = target.some(({ originId, isFromOtherSource }) => originId === undefined || isFromOtherSource);
  const plan = isOwnFolder ? nothing() : planObject({ ...histories, source: current }, options);
  return source.length > current.length ? { ...plan, findings: [...plan.findings, "folderHistory"] } : plan;
}

/**
 * Returns the items in Holdfast that a plan compares with the source. A version that the source lacks counts as a change in
 * Holdfast if it came from another source, or has been given other tags.
 * An imported version whose content is lost is left out, so that it is imported again.
 */
function comparableItems({ source, target }: KeyHistories): readonly TargetItem[] {
  const sourceIds = new Set<string | undefined>(source.map(({ originId }) => originId));
  return target.flatMap((item) => {
    if (sourceIds.has(item.originId)) return item.isLost === true ? [] : item;
    return item.isFromOtherSource === true || item.isRetagged === true ? { ...item, originId: undefined } : item;
  });
}

/** Returns the number of source items up to the recorded one if that item has been removed in Holdfast, or else 0. */
function removedCountOf({ source, target, recordedId }: KeyHistories): number {
  if (recordedId === undefined || target.some(({ originId }) => originId === recordedId)) return 0;
  return source.findLastIndex(({ originId }) => originId === recordedId) + 1;
}

/** Pairs each source item with its copy in Holdfast, and finds the differences that copying cannot remove. */
function compareHistories(source: readonly SourceItem[], target: readonly TargetItem[]) {
  const unmatched = Map.groupBy(target, ({ originId }) => originId);
  const matches = source.map(({ originId }) => unmatched.get(originId)?.shift());
  const doneCount = matches.findLastIndex((match) => match !== undefined) + 1;
  const imported = source.flatMap((item, position) => {
    const match = matches[position];
    return match === undefined || item.isDeleteMarker ? [] : [{ source: item, target: match }];
  });
  const differences: Finding[] = [];
  if (matches.slice(0, doneCount).includes(undefined)) differences.push("olderVersionMissing");
  if (imported.some((pair) => pair.source.sizeBytes !== pair.target.sizeBytes)) differences.push("sizeDiffers");
  if (doneCount === source.length) {
    const hasLeftovers = [...unmatched].some(([originId, items]) => originId !== undefined && items.length > 0);
    if (isOtherVersionCurrent(source.at(-1), target.at(-1))) differences.push("currentVersionDiffers");
    else if (hasLeftovers) differences.push("deletedOnSource");
  }
  return { doneCount, imported, differences };
}

/** Whether the newest item in Holdfast was imported, but is not the one that is current on the source. */
function isOtherVersionCurrent(current: SourceItem | undefined, newest: TargetItem | undefined): boolean {
  if (current === undefined || newest?.originId === undefined) return false;
  return current.originId !== newest.originId && !(current.isDeleteMarker && newest.isDeleteMarker);
}

function planObject(histories: KeyHistories, { overwrites }: PlanOptions): KeyPlan {
  const { source } = histories;
  const target = comparableItems(histories);
  const { doneCount, imported, differences } = compareHistories(source, target);
  const missing = source.slice(doneCount);
  const newest = target.at(-1);
  const isChangedInHoldfast = newest !== undefined && newest.originId === undefined;
  const removedCount = removedCountOf(histories);
  const isRemoved = removedCount > doneCount;
  if (isRemoved && removedCount === source.length) {
    // The source has nothing new, so there is no reason to replace an object that the user has stored.
    if (isChangedInHoldfast) return { pending: [], imported, findings: [] };
    if (!overwrites) return { pending: [], imported, findings: ["removedInHoldfast"] };
  }
  const hasConflict = missing.length > 0 && (isChangedInHoldfast || isRemoved);
  const isBlocked = hasConflict && !overwrites;
  const findings: Finding[] = isBlocked ? ["changedInHoldfast", ...differences] : differences;
  const doneId = isRemoved ? undefined : source[doneCount - 1]?.originId;
  const isOverwriting = hasConflict && overwrites && newest !== undefined;
  return { pending: isBlocked ? [] : missing, imported, findings, doneId, isOverwriting };
}
