/** Decides the bounded steps in which the leader applies lifecycle rules. */
import { asAccount, must, toHex, type Principal } from "@holdfast/base";
import { isDue } from "../../changes/objects/expiry-dates.ts";
import { activeLifecycle, type ActiveLifecycle } from "../../changes/objects/lifecycle-rules.ts";
import { discarded } from "../../files/uploads/discard.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { BatchTime } from "../../kernel/evolve-context.ts";
import type { MayDraft, SparesFolders } from "../../kernel/feature.ts";
import { orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { restOfTimeKey } from "../../store/time-key.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { isCancelled, uploadExpirySet, uploadTable } from "../../tree/usage/upload-tables.ts";
import { decideDeleteObjects } from "../objects/decide-delete.ts";
import { indexingEvents } from "../objects/key-order.ts";
import { abortOf } from "../objects/multipart-access.ts";
import { findExpired, type Cursor, type Expired, type Slice } from "./find-expired.ts";

const sliceUploadsMax = 200;
const abortedAtOnceMax = 10;

export interface StepContext extends MayDraft, SparesFolders, BatchTime {
  /** Applies the checks that every command must pass, such as WebDAV locks. */
  readonly judgeDecision: (
    tables: TableReader,
    decision: Decision,
    principal: Principal,
    time: BatchTime,
  ) => DecideResult;
}

/** One step of a pass. `C` is the position in the pass. */
export interface Step<C> {
  /** Whether `decide` may return events. If not, the step needs no log entry. */
  readonly hasWork: boolean;
  /** Returns the events, and the position after them. The position is undefined at the end of the pass. */
  decide(context: StepContext): Pick<Decision, "events" | "changer"> & { readonly next: C | undefined };
}

/** Finds the next step of the pass through a bucket. The pass ends early if the bucket's rules are no longer in force. */
export function bucketStep(tables: TableReader, folderId: number, cursor: Cursor): Step<Cursor> {
  const lifecycle = activeLifecycle(tables, folderId);
  if (lifecycle === undefined) return { hasWork: false, decide: () => ({ events: [], next: undefined }) };
  const slice = findExpired(tables, lifecycle, cursor);
  const { expired, next, unindexedFolderId: entryId } = slice;
  if (expired.length > 0) return { hasWork: true, decide: (context) => expire(tables, lifecycle, slice, context) };
  const events =
    entryId === undefined
      ? []
      : indexingEvents(tables, { entryId, entry: must(tables.get(entryTable, [entryId]), "it was walked") });
  return { hasWork: events.length > 0, decide: () => ({ events, next }) };
}

/** Deletes the first expired items of a slice. An item that cannot be deleted now is left for the next pass. */
function expire(tables: TableReader, lifecycle: ActiveLifecycle, { expired, next }: Slice, context: StepContext) {
  let deletion = tryDeleting(tables, lifecycle, expired, context);
  // One locked file makes the whole decision fail, so the list is halved until it no longer has that file.
  for (let count = expired.length >> 1; deletion === undefined && count > 0; count >>= 1)
    deletion = tryDeleting(tables, lifecycle, expired.slice(0, count), context);
  const { events = [], isRefused = [true] } = deletion ?? {};
  const cursor = expired[isRefused.length]?.cursor ?? next;
  // The pass would find a refused version again and again, so it skips the rest of that key.
  const isStuck = expired.some(({ key, versionId }, at) => isRefused[at] && versionId && key === cursor?.after);
  const { userId, deviceId = 0, bucket } = lifecycle;
  const changer = { userId, deviceId, actionId: bucket.entryId, isCounted: true };
  return { events, changer, next: cursor && isStuck ? { ...cursor, within: undefined } : cursor };
}

/**
 * Decides the deletions exactly as if the author of the rules had sent them in a DeleteObjects request. `isRefused` has
 * a value for each item that fitted into the step. Returns undefined if the whole request would be refused.
 */
function tryDeleting(
  tables: TableReader,
  { bucket, userId }: ActiveLifecycle,
  expired: readonly Expired[],
  context: StepContext,
): { readonly events: readonly DomainEvent[]; readonly isRefused: readonly boolean[] } | undefined {
  // Rules act like an S3 key without permission to delete permanently, which is the least that their author can have.
  const writer = { ...asAccount(userId), restrictedWriterId: 0, isAutomatic: true };
  const keptKeys = new Set(expired.filter((one) => one.staysRecoverable === true).map(({ key }) => key));
  const decided = decideDeleteObjects(tables, { objects: expired }, { ...context, writer, bucket, keptKeys });
  const inBucket = { ...writer, folderId: bucket.entryId };
  const judged = decided.ok ? context.judgeDecision(tables, decided.value, inBucket, context) : decided;
  if (!judged.ok) return undefined;
  const { events, outcome } = judged.value;
  const isRefused = must(outcome.objectResults, "a deletion has results").map((one) => one.errorKind !== undefined);
  const hasPurgedVersions = events.some(({ kind }) => kind === "versionPurged");
  const noted: readonly DomainEvent[] = hasPurgedVersions
    ? [{ kind: "oldVersionsExpired", entryId: bucket.entryId }]
    : [];
  return { events: [...events, ...noted], isRefused };
}

/** Finds the next step of the pass through all unfinished uploads. Its position is a key of `uploadExpirySet`. */
export function uploadsStep(tables: TableReader, afterKey: Uint8Array): Step<Uint8Array> {
  const keys = orderedPageAfter(tables, uploadExpirySet, { key: afterKey, limit: sliceUploadsMax });
  const events: DomainEvent[] = [];
  let next: Uint8Array | undefined;
  for (next of keys) {
    const uploadId = toHex(restOfTimeKey(next));
    const upload = tables.get(uploadTable, [uploadId]);
    if (upload?.isMultipart !== true || isCancelled(upload)) continue;
    const hasRules = tables.get(entryTable, [upload.parentId])?.hasLifecycle === true;
    const lifecycle = hasRules ? activeLifecycle(tables, upload.parentId) : undefined;
    if (lifecycle !== undefined && isDue(lifecycle, abortOf(lifecycle, upload)))
      events.push(discarded(tables, uploadId, upload));
    if (events.length === abortedAtOnceMax || tables.meter.isSliceFull()) break;
  }
  return { hasWork: events.length > 0, decide: () => ({ events, next }) };
}
