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
}

/** The versions and delete markers of a key on both sides, oldest first. */
export interface KeyHistories {
  readonly key: string;
  readonly source: readonly SourceItem[];
  readonly target: readonly TargetItem[];
}

/** A difference that the import does not remove. Each finding is the code of a reason in the report. */
export type Finding =
  | "invalidKey"
  | "folderWithContent"
  | "folderHistory"
  | "changedInHoldfast"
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
function planFolder({ key, source, target }: KeyHistories, options: PlanOptions): KeyPlan {
  const newest = source.at(-1);
  if (newest !== undefined && newest.sizeBytes > 0) return nothing("folderWithContent");
  const current = newest === undefined || newest.isDeleteMarker ? [] : [newest];
  const isOwnFolder = target.some(({ originId }) => originId === undefined);
  const plan = isOwnFolder ? nothing() : planObject({ key, source: current, target }, options);
  return source.length > current.length ? { ...plan, findings: [...plan.findings, "folderHistory"] } : plan;
}

function planObject({ source, target }: KeyHistories, { overwrites }: PlanOptions): KeyPlan {
  const unmatched = Map.groupBy(target, ({ originId }) => originId);
  const matches = source.map(({ originId }) => unmatched.get(originId)?.shift());
  const doneCount = matches.findLastIndex((match) => match !== undefined) + 1;
  const imported = source.flatMap((item, position) => {
    const match = matches[position];
    return match === undefined || item.isDeleteMarker ? [] : [{ source: item, target: match }];
  });
  const missing = source.slice(doneCount);
  const newest = target.at(-1);
  const isChangedInHoldfast = newest !== undefined && newest.originId === undefined;
  const isBlocked = missing.length > 0 && isChangedInHoldfast && !overwrites;
  const findings: Finding[] = isBlocked ? ["changedInHoldfast"] : [];
  if (matches.slice(0, doneCount).includes(undefined)) findings.push("olderVersionMissing");
  if (imported.some((pair) => pair.source.sizeBytes !== pair.target.sizeBytes)) findings.push("sizeDiffers");
  const current = source.at(-1);
  const hasLeftovers = [...unmatched].some(([originId, items]) => originId !== undefined && items.length > 0);
  const isSameState = current?.originId === newest?.originId || (current?.isDeleteMarker && newest?.isDeleteMarker);
  if (current !== undefined && missing.length === 0 && !isChangedInHoldfast && isSameState !== true)
    findings.push("currentVersionDiffers");
  else if (hasLeftovers && missing.length === 0) findings.push("deletedOnSource");
  return { pending: isBlocked ? [] : missing, imported, findings };
}
