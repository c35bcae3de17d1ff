/** Brings one key in Holdfast up to date with the source. */
import { isHoldfastError, tagsCrc32Of } from "@holdfast/base";
import { toHoldfastError } from "../../../call-errors.ts";
import type { FileProgress } from "../../../progress.ts";
import { FinalError } from "../../../transfer/retry.ts";
import type { ImportReport } from "../report.ts";
import { copyMarker, copyVersion, lockMessageOf, type Copied, type Copier } from "./copy-version.ts";
import { historyItemsMax } from "./histories.ts";
import type { Journal } from "./journal.ts";
import { planKey, type KeyHistories, type KeyPlan, type Lock, type PlanOptions, type SourceItem } from "./plan.ts";
import { reasons, type ReasonCode } from "./reasons.ts";
import { isStillListed } from "./source-listing.ts";
import { hasSharedAcl, hasTags, lockOf, readTags, readVersion, SourceChangedError } from "./source-objects.ts";
import type { SourceSettings } from "./source-settings.ts";

/** The choices that the user has made. */
export interface ImportChoices extends PlanOptions {
  readonly isDryRun: boolean;
  /** Whether to skip the check for changed tags and locks of versions that are already imported. */
  readonly isNewOnly: boolean;
  /** Whether the later versions of a key are imported even though an earlier one has failed. */
  readonly skipsFailedVersions: boolean;
}

/** Everything that the keys of one bucket share. */
export interface BucketImport extends Copier {
  readonly choices: ImportChoices;
  readonly report: ImportReport;
  readonly journal: Journal;
  readonly settings: SourceSettings;
  /** Whether the bucket in Holdfast had a default retention when the import began. */
  readonly hasDefaultRetention: boolean;
}

/** A key is planned again this many times if it changes in Holdfast while it is copied. */
const replansMax = 3;

/**
 * Copies the missing versions of a key, and updates the tags and locks of the others. Returns false if a failure has
 * been reported. Throws only errors that end the whole import.
 */
export async function importKey(work: BucketImport, histories: KeyHistories): Promise<boolean> {
  let plan = planKey(histories, work.choices);
  if (plan.doneId !== undefined && plan.doneId !== histories.recordedId)
    work.journal.record(histories.key, plan.doneId);
  for (const pair of plan.imported) await catchUp(work, pair);
  let newestId = histories.target.at(-1)?.itemId ?? 0n;
  let isComplete = true;
  for (let position = 0, replanCount = 0; ;) {
    const item = plan.pending[position++];
    if (item === undefined) return isComplete;
    try {
      newestId = await copyItem(work, item, newestId);
      work.journal.record(item.key, item.originId);
      if (plan.isOverwriting === true) work.report.notImported(pathOf(work, item.key), reasons.overwritten);
      plan = { ...plan, isOverwriting: false };
    } catch (error) {
      // The final comparison reports whatever has replaced this version.
      if (error instanceof SourceChangedError && !(await isStillListed(work.source, item))) continue;
      if (isPlanOutdated(error) && replanCount++ < replansMax) {
        const target = await work.target.historyOf(histories.key);
        plan = planKey({ ...histories, target }, work.choices);
        [position, newestId] = [0, target.at(-1)?.itemId ?? 0n];
        continue;
      }
      isComplete = false;
      const isFull = histories.target.length + position > historyItemsMax && isHoldfastError(error, "quotaExceeded");
      reportFailure(work, item, isFull ? new FinalError(error.kind, error.message) : error);
      if (work.choices.skipsFailedVersions) continue;
      if (position < plan.pending.length) skipped(work, item, "laterVersionsWait");
      return false;
    }
  }
}

/**
 * Whether an error means that the key has changed in Holdfast. The change may also be a write that succeeded without an
 * answer, in this run or in one that was killed.
 */
function isPlanOutdated(error: unknown): boolean {
  return isHoldfastError(error, "versionConflict", "notFound") && !(error instanceof FinalError);
}

/** Returns the name of a key in the report. */
export function pathOf({ source }: Copier, key: string): string {
  return `${source.bucket}/${key}`;
}

function labelOf(work: BucketImport, { key, versionId = "null" }: SourceItem): string {
  return pathOf(work, versionId === "null" ? key : `${key} (version ${versionId})`);
}

function skipped(work: BucketImport, item: SourceItem, reason: ReasonCode, detail?: string): void {
  work.report.notImported(labelOf(work, item), reasons[reason], detail);
}

function reportFailure(work: BucketImport, item: SourceItem, thrown: unknown): void {
  if (work.signal.aborted) throw thrown;
  const error =
    thrown instanceof SourceChangedError
      ? new FinalError("notFound", "The source lists this object, but does not return it with the listed ETag.")
      : toHoldfastError(thrown);
  if (error.kind === "nameTaken") return skipped(work, item, "keyConflict", error.message);
  work.report.failed(labelOf(work, item), error);
}

/** Copies an item, and returns its id in Holdfast. */
async function copyItem(work: BucketImport, item: SourceItem, ifNewestId: bigint): Promise<bigint> {
  const { report, choices } = work;
  if (item.isDeleteMarker) {
    const markerId = choices.isDryRun ? 0n : await copyMarker(work, { item, ifNewestId });
    report.count("delete marker");
    return markerId;
  }
  const path = pathOf(work, item.key);
  const isShared =
    work.settings.hasObjectAcls && (await work.limits.requests(() => hasSharedAcl(work.source, item), work.signal));
  let progress: FileProgress | undefined;
  const startProgress = () => (progress = report.file(path, item.sizeBytes));
  const copying = choices.isDryRun ? undefined : copyVersion(work, { item, ifNewestId, startProgress });
  const copied = await copying?.catch((error: unknown) => {
    progress?.failed();
    throw error;
  });
  progress?.done();
  const ids = item.versionId && { sourceVersionId: item.versionId, versionId: copied && String(copied.itemId) };
  if (item.key.endsWith("/")) report.count("folder");
  else report.imported(path, item.sizeBytes, ids || {});
  if (isShared) skipped(work, item, "objectAcl");
  if (copied !== undefined) reportDifferences(work, item, copied);
  return copied?.itemId ?? 0n;
}

function reportDifferences(work: BucketImport, item: SourceItem, { content, headers }: Copied): void {
  const { retainUntilMs = 0, hasLegalHold = false } = lockOf(headers) ?? {};
  const isRetained = retainUntilMs > Date.now();
  if (item.key.endsWith("/")) return isRetained || hasLegalHold ? skipped(work, item, "folderLock") : undefined;
  if (content.verdict !== "verified") skipped(work, item, "noChecksum");
  if (content.etag !== item.etag) skipped(work, item, "etagChanged");
  if (work.hasDefaultRetention && !isRetained) skipped(work, item, "defaultRetentionApplied");
  const { "x-amz-storage-class": storageClass = "STANDARD" } = headers;
  if (storageClass !== "STANDARD") skipped(work, item, "storageClass", String(storageClass));
  if (headers["x-amz-missing-meta"] !== undefined) skipped(work, item, "otherSetting", "x-amz-missing-meta");
}

/** Applies the changes that were made to a version's tags and lock on the source since it was imported. */
async function catchUp(work: BucketImport, { source: item, target }: KeyPlan["imported"][number]): Promise<void> {
  const { source, report, choices, limits, signal } = work;
  const isFolder = item.key.endsWith("/");
  const readAttributes = async () => {
    const { headers } = await readVersion(source, item, { method: "HEAD" });
    // Not every server states the number of tags in response to HEAD, so their removal is confirmed.
    const tags = hasTags(headers) || target.tagsCrc32 !== 0 ? await readTags(source, item) : [];
    return { tags, lock: (isFolder ? undefined : lockOf(headers)) ?? {} };
  };
  try {
    const now = choices.isNewOnly ? undefined : await limits.requests(readAttributes, signal);
    if (now === undefined || (tagsCrc32Of(now.tags) === target.tagsCrc32 && isSameLock(now.lock, target.lock ?? {})))
      return report.unchanged(isFolder ? 0 : 1);
    const { key } = item;
    const update = {
      key,
      itemId: target.itemId,
      tags: now.tags,
      lock: lockMessageOf(now.lock),
      overwrites: choices.overwrites,
    };
    const result = choices.isDryRun
      ? undefined
      : await limits.requests(() => work.target.call("updateObject", update), signal);
    if (result?.hasConflict === true) skipped(work, item, "changedInHoldfast", "its tags or its lock");
    else report.count("tag or lock change");
  } catch (error) {
    if (!(error instanceof SourceChangedError)) reportFailure(work, item, error);
  }
}

function isSameLock(one: Lock, other: Lock): boolean {
  return (
    one.retentionMode === other.retentionMode &&
    one.retainUntilMs === other.retainUntilMs &&
    (one.hasLegalHold === true) === (other.hasLegalHold === true)
  );
}
