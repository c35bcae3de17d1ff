/** Decisions that remove objects, and the implied folders that they leave empty. */
import { checkKey, must, ok, refused, type AccountPrincipal, type Result } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import { createDraft, type Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { MayDraft, SparesFolders } from "../../kernel/feature.ts";
import { refusalFor, refuse, type Refused } from "../../kernel/refusals.ts";
import { findFirst } from "../../kernel/sequences.ts";
import { nextIds } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkDepth } from "../changes/depth.ts";
import { createNestedFolders } from "../changes/new-entries.ts";
import { freeWayTo } from "../changes/object-access.ts";
import { checkConditions } from "../changes/object-conditions.ts";
import {
  entryAt,
  findItem,
  historyOf,
  idText,
  keyIn,
  isLastListed,
  type Item,
  type KeyInBucket,
} from "../changes/object-history.ts";
import { isOwnerOf } from "../changes/object-lock.ts";
import { purgeEvents, versionPurged } from "../changes/purge.ts";
import { impliedFolder } from "../changes/store-object.ts";
import { findFor } from "../tree/access.ts";
import { checkEntryLimit, checkMarkerLimit, checkMetadataLimit } from "../tree/account-limits.ts";
import { versioningIn } from "../tree/bucket-versioning.ts";
import { holdsAnything } from "../tree/children.ts";
import { entryTable } from "../tree/entries.ts";
import { entryKind, type EntryRecord } from "../tree/entry-record.ts";
import { hiddenIn, locateFolder, trashing, type LocatedEntry } from "../tree/locate.ts";
import { markerBytes } from "../tree/metadata-bytes.ts";
import { versionsOf } from "../tree/versions.ts";
import { checkObjectLock } from "./judge-object-lock.ts";

/** A command takes no further key once it has this many, or changes this many rows. */
const keysMax = 250;
const rowsMax = 700;
/** Or once it has read this many, as it does for files with many versions. */
const readRowsMax = 5000;
/** Up to this many implied folders are removed one by one with their last object. */
const singleRemovalsMax = 8;
/** A command also stops once its error messages are this long, because the masters keep the outcome for retries. */
const errorsLengthMax = 2000;
const noBytes = new Uint8Array(0);

interface DeleteContext extends MayDraft, SparesFolders {
  readonly writer: AccountPrincipal;
  readonly bucket: LocatedEntry;
}

interface Deletion extends DeleteContext {
  readonly draft: Draft;
  /** The writer asks to bypass governance mode, and may. */
  readonly isBypassing: boolean;
  /** Whether an app password or an upload points at a folder. */
  readonly isInUse: (folderId: number) => boolean;
}

type ObjectToDelete = CommandOf<"deleteObjects">["objects"][number];
/** The id of the delete marker that was added or removed, if any. */
type Deleted = Result<string | undefined, Refusal>;

/** Each key is decided after those before it, and has a result of its own. */
export function decideDeleteObjects(
  tables: TableReader,
  command: CommandOf<"deleteObjects">,
  context: DeleteContext & { readonly atMs: number },
): DecideResult {
  const all = createDraft(tables, context);
  const isInUse = usesOf(tables, context);
  const isBypassing = command.bypassesGovernance === true && isOwnerOf(context.bucket, context.writer);
  const { entryId, entry } = context.bucket;
  const isVersioned = entry.protectedUntilMs !== undefined || versioningIn(tables, entryId) !== undefined;
  const objectResults = [];
  let errorsLength = 0;
  for (const object of command.objects.slice(0, keysMax)) {
    if (all.rowCount() >= rowsMax || all.readCount() >= readRowsMax || errorsLength >= errorsLengthMax) break;
    // With versions a deletion has several steps, and a later one may be refused.
    const draft = isVersioned ? createDraft(all.tables, context) : all;
    let result = deleteObject({ ...context, draft, isInUse, isBypassing }, object);
    if (isVersioned && result.ok) result = checkObjectLock(all.tables, draft.events, context) ?? result;
    if (isVersioned && result.ok) all.add(draft.events);
    const error = result.ok ? undefined : result.error;
    errorsLength += error?.message.length ?? 0;
    const markerId = result.ok ? result.value : undefined;
    objectResults.push({ errorKind: error?.kind, errorMessage: error?.message, errorReason: error?.reason, markerId });
  }
  return ok({ events: all.events, outcome: { objectResults } });
}

function usesOf(tables: TableReader, { writer, bucket, foldersInUse }: DeleteContext): Deletion["isInUse"] {
  let sets: readonly ReadonlySet<number>[] | undefined;
  return (folderId) => {
    sets ??= [...new Set([writer.userId, bucket.ownerId])].map((userId) => foldersInUse(tables, userId));
    return sets.some((set) => set.has(folderId));
  };
}

function deleteObject(deletion: Deletion, { key, conditions, versionId }: ObjectToDelete): Deleted {
  const { draft, writer, bucket } = deletion;
  const versioning = key.endsWith("/") ? undefined : versioningIn(draft.tables, bucket.entryId);
  const place = placeOf(deletion, key);
  const { object } = place;
  if (versioning === undefined && (object === undefined || (versionId ?? "null") !== "null")) return ok(undefined);
  const found = object && findFor(draft.tables, writer, "change", object.entryId);
  if ((object === undefined ? findFor(draft.tables, writer, "add", bucket.entryId) : found) === undefined)
    return refuse("denied", `Only editors of its folder can delete "${key}".`);
  if (versioning !== undefined && versionId !== undefined)
    return deleteVersion(deletion, place, { versionId, conditions });
  // Below delete markers, conditions are about the newest version.
  const newest = conditions && findFirst(historyOf(draft.tables, place), (item) => item.entry !== undefined);
  const unmet = newest && checkConditions(draft.tables, entryAt(newest), conditions);
  if (unmet !== undefined) return unmet;
  // A bucket in this one has versioning of its own. It must not lose versions permanently, or to a marker that it can't see.
  if (
    found?.entry.kind === entryKind.file &&
    versioningIn(draft.tables, found.entry.parentId)?.entryId !== versioning?.entryId
  ) {
    removeWithImplied(deletion, found, [trashing(found, writer.userId)]);
    return ok(undefined);
  }
  if (versioning !== undefined) return addMarker(deletion, key, versioning.isSuspended === true);
  const { entryId, entry } = must(found, "a missing object was counted as deleted");
  if (entry.childCount > 0) draft.add([{ kind: "folderMarked", entryId, isImplied: true, objectMetadata: noBytes }]);
  else removeWithImplied(deletion, locateFolder(draft.tables, entryId));
  return ok(undefined);
}

/** A key as the draft has it now. */
function placeOf({ draft, bucket: { entryId } }: Pick<Deletion, "draft" | "bucket">, key: string): KeyInBucket {
  return keyIn(
    draft.tables,
    { entryId, entry: must(draft.tables.get(entryTable, [entryId]), "the bucket stays") },
    key,
  );
}

/** While versioning is suspended, the marker takes the place of the null version. */
function addMarker(deletion: Deletion, key: string, isNull: boolean): Deleted {
  const { draft, bucket } = deletion;
  if (checkKey(key) !== undefined) return ok(undefined);
  const former = isNull ? findItem(draft.tables, placeOf(deletion, key), "null") : undefined;
  if (former !== undefined && mayDelete(deletion, former)) removeItem(deletion, key, former);
  const tooMany =
    checkMarkerLimit(draft.tables, bucket.ownerId, draft.tables.get(entryTable, [bucket.entryId])?.hiddenCount ?? 0) ??
    checkMetadataLimit(draft.tables, bucket.ownerId, markerBytes(key));
  if (tooMany !== undefined) return refused(refusalFor(deletion.writer, tooMany.error));
  const [markerId = 0] = nextIds(draft.tables, "version");
  const marker = { bucketId: bucket.entryId, key, markerId };
  draft.add([{ kind: "deleteMarkerAdded", ...marker, isNull }]);
  const { object } = placeOf(deletion, key);
  if (object !== undefined) {
    const { entryId, entry } = object;
    const hidden = { kind: "fileHidden", entryId, sourceParentId: entry.parentId, ownerId: bucket.ownerId } as const;
    removeWithImplied(deletion, locateFolder(draft.tables, entryId), [{ ...hidden, ...marker }]);
  }
  return ok(isNull ? "null" : String(markerId));
}

function deleteVersion(
  deletion: Deletion,
  place: KeyInBucket,
  { versionId, conditions }: Omit<ObjectToDelete, "key">,
): Deleted {
  const item = findItem(deletion.draft.tables, place, versionId);
  if (item === undefined) return ok(undefined);
  const unmet = item.entry && checkConditions(deletion.draft.tables, entryAt(item), conditions);
  if (unmet !== undefined) return unmet;
  if (!mayDelete(deletion, item)) {
    const needed = "if it is pinned or was not stored through S3, with a key that may delete permanently";
    return refuse("denied", `Only the owner can delete a version; ${needed}.`);
  }
  removeItem(deletion, place.key, item);
  const refusal = revealNewest(deletion, place.key);
  return refusal ?? ok(item.entry === undefined ? idText(item) : undefined);
}

function mayDelete({ writer, bucket }: Pick<Deletion, "writer" | "bucket">, item: Item): boolean {
  if (item.entry === undefined) return true;
  const isPlainObject = item.version?.isFromS3 === true && !item.version.isKept;
  return isOwnerOf(bucket, writer) && (isPlainObject || writer.appPasswordId === undefined);
}

/** With the last version that S3 shows, the file goes. Older ones that only the Drive shows decide whether to the trash. */
function removeItem(deletion: Deletion, key: string, item: Item): void {
  const { draft, bucket } = deletion;
  if (item.entry === undefined)
    return draft.add([{ kind: "deleteMarkerRemoved", bucketId: bucket.entryId, key, markerId: item.id }]);
  const { entryId, entry } = item;
  const version = must(item.version, "a folder has no versions to delete");
  const { versionId, retentionMode, hasLegalHold } = version;
  if (deletion.isBypassing && retentionMode === "GOVERNANCE")
    draft.add([{ kind: "versionLockSet", entryId, versionId, hasLegalHold, isBypassed: true }]);
  const isLast = isLastListed(draft.tables, item);
  if (entry.versionCount > 1) draft.add([versionPurged(version)]);
  if (!isLast) return;
  const left = { entryId, entry: must(draft.tables.get(entryTable, [entryId]), "a file outlasts one of its versions") };
  const found = entry.hiddenKey === undefined ? locateFolder(draft.tables, entryId) : hiddenIn(bucket, left);
  removeWithImplied(deletion, found, entry.versionCount > 1 ? undefined : purgeEvents(draft.tables, entryId, entry));
}

/** Puts back a file that has nothing above it any more. It stays hidden if another file or folder is in its way. */
function revealNewest(deletion: Deletion, key: string): Refused | undefined {
  const { draft, writer, bucket } = deletion;
  const newest = findItem(draft.tables, placeOf(deletion, key), undefined);
  const way = newest?.entry?.hiddenKey && freeWayTo(draft.tables, bucket.entryId, key);
  if (newest?.entry === undefined || way === undefined) return undefined;
  const folder = must(findFor(draft.tables, writer, "read", way.folderId), "a folder of a bucket can be read");
  const parent = createNestedFolders(draft, folder, way.missingNames.map(impliedFolder));
  if (!parent.ok) return parent;
  // Hidden files are not counted among the account's files.
  const beyond = checkDepth(parent.value, 0) ?? checkEntryLimit(draft.tables, bucket.ownerId, 1);
  if (beyond !== undefined) return beyond;
  draft.add([{ kind: "fileRevealed", entryId: newest.entryId, targetParentId: parent.value.entryId }]);
  return undefined;
}

/** An implied folder that somebody has shared or otherwise uses stays, and so becomes kept. `events` remove the object. */
function removeWithImplied(deletion: Deletion, object: LocatedEntry, events?: readonly DomainEvent[]): void {
  const { draft, writer, isInUse } = deletion;
  const { tables } = draft;
  const emptiedIds = emptiedWith(deletion, object);
  const isUsed = object.entry.kind === entryKind.folder && isInUse(object.entryId);
  draft.add(events ?? removalEvents(tables, object, { writer, isUsed }));
  // Each removal updates all folders above it. A long path is therefore removed as a whole, by its outermost folder.
  const isWhole = emptiedIds.length > singleRemovalsMax;
  const isWayBack = isWhole && !emptiedIds.every((id) => isDispensableFolder(rowOf(tables, id)));
  for (const folderId of isWhole ? emptiedIds.slice(-1) : emptiedIds)
    draft.add(removalEvents(tables, locateFolder(tables, folderId), { writer, isUsed: isWayBack }));
}

/** The implied folders that hold nothing but an object and are not needed otherwise, innermost first. */
function emptiedWith({ draft, bucket, isInUse }: Deletion, object: LocatedEntry): readonly number[] {
  const folderIds: number[] = [];
  for (let id = object.entry.parentId; ;) {
    const folder = rowOf(draft.tables, id);
    const isEmptied = folder.isImplied === true && folder.childCount === 1 && id !== bucket.entryId;
    const isNeeded = [folder.hasLocks, folder.hasVersioning, folder.hasBucketSettings].includes(true);
    if (!isEmptied || hasAdditions(folder) || isNeeded || isInUse(id)) return folderIds;
    folderIds.push(id);
    id = folder.parentId;
  }
}

function rowOf(tables: TableReader, folderId: number): EntryRecord {
  return must(tables.get(entryTable, [folderId]), "an object is in a folder");
}

/** Removes an empty bucket. */
export function decideDeleteBucket(tables: TableReader, _command: unknown, context: DeleteContext): DecideResult {
  const { writer, bucket } = context;
  if (holdsAnything(bucket.entry)) return refuse("notEmpty", "The bucket is not empty.", "BucketNotEmpty");
  const isUsed = usesOf(tables, context)(bucket.entryId);
  return ok({ events: removalEvents(tables, bucket, { writer, isUsed }), outcome: {} });
}

/**
 * S3 deletes permanently only what it has stored itself; all else goes to the trash. So does a folder from which something
 * is in the trash, because that is its way back. An empty folder that S3 has made is nobody's loss, so a guest deletes it too.
 */
function removalEvents(
  tables: TableReader,
  found: LocatedEntry,
  { writer, isUsed }: { readonly writer: AccountPrincipal; readonly isUsed: boolean },
): readonly DomainEvent[] {
  const { entryId, entry } = found;
  const isDispensable =
    entry.kind === entryKind.folder
      ? isDispensableFolder(entry)
      : findFor(tables, writer, "purge", entryId) !== undefined &&
        [...versionsOf(tables, entry)].every(({ isFromS3, isKept }) => isFromS3 === true && !isKept);
  const isPermanent = isDispensable && !isUsed && !hasAdditions(entry);
  return isPermanent ? purgeEvents(tables, entryId, entry) : [trashing(found, writer.userId)];
}

function isDispensableFolder({ isFromS3, trashedChildCount }: EntryRecord): boolean {
  return isFromS3 === true && trashedChildCount === undefined;
}

function hasAdditions({ shareCount, linkCount, hasProperties, hiddenCount }: EntryRecord): boolean {
  return (shareCount ?? linkCount ?? hasProperties ?? hiddenCount) !== undefined;
}
