/**
 * Restores the files and versions that are missing from a backup, and replays lock and metadata changes for the files
 * that the backup does contain.
 */
import { equalBytes, retentionModes } from "@holdfast/base";
import { recordedFields } from "@holdfast/domain/changes";
import { nextId, type DomainEvent } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import {
  entryTable,
  lineageOf,
  nextFileIds,
  protectionEndOf,
  readVersion,
  type ObjectLock,
  type VersionRecord,
} from "@holdfast/domain/tree";
import type { Label } from "@holdfast/proto/machines/v1/machines";
import {
  areChunksUsable,
  contentEvents,
  freeName,
  planOwner,
  planRecoveredFolder,
  withFreeName,
  type Step,
  type Steps,
} from "./plan.ts";
import { hasSameLock, type RecoveryTree } from "./recovery-tree.ts";
import { provideFolder, type Replay } from "./replay-changes.ts";

/** The last recovery records of one file. */
export interface RecordedFile {
  file?: Label;
  /** The records of older versions, by version id. Some of these versions may have been deleted since. */
  readonly olderVersions: Map<bigint, Label>;
}

const noBytes = new Uint8Array(0);

/**
 * Yields the events that restore one file, ignoring the quota. Returns true if the file already existed in the backup
 * and received new content.
 */
export function* replayFile(replay: Replay, { file, olderVersions }: RecordedFile): Steps<boolean> {
  const { tables, tree } = replay;
  if (file === undefined || tree.locateFile(file).state === "deleted") return false;
  const entryId = Number(file.entryId);
  const versions = [...file.olderVersionIds.flatMap((versionId) => olderVersions.get(versionId) ?? []), file];
  const isNew = (record: Label): boolean => tree.isNewVersion(record) && areChunksUsable(tables, record);
  if (lineageOf(tables, entryId).length === 0) {
    if (isLegacy(file) && file.isInTrash) return false;
    const usable = versions.filter(isNew);
    if (usable.length > 0) yield* createFile(replay, file, usable);
    return false;
  }
  let isReplaced = false;
  for (const record of versions) {
    const present = isLegacy(file) ? undefined : readVersion(tables, Number(record.versionId));
    if (present?.entryId === entryId) yield* updateVersion(tree, record, present);
    else if (isNew(record)) {
      const versionId = isLegacy(file) ? nextId(tables, "version") : Number(record.versionId);
      yield commitStep(tables, record, { entryId, versionId });
      isReplaced = true;
    }
  }
  return isReplaced;
}

/**
 * Returns whether a recovery record comes from one of the earliest Holdfast releases, which recorded no revision or
 * folder id. Files from such records get new ids.
 */
function isLegacy(file: Label): boolean {
  return file.revision === 0n;
}

/** Creates a file in its recorded folder, or in "Recovered" if that folder cannot be restored. */
function* createFile(replay: Replay, file: Label, versions: readonly Label[]): Steps<void> {
  const { tables, tree } = replay;
  const { state, folders, owner } = tree.locateFile(file);
  const { ownerId, rootEntryId } = yield* planOwner(tables, owner);
  const ownFolderId = yield* provideFolder(replay, { folderId: Number(file.parentId), ownerId });
  const isTrashed = file.isTrashed || (ownFolderId === undefined && state === "trashed");
  const folderId =
    ownFolderId ?? (isTrashed ? rootEntryId : yield* planRecoveredFolder(tables, { ownerId, rootEntryId, folders }));
  const keepsId = !isLegacy(file) && tables.get(entryTable, [Number(file.entryId)]) === undefined;
  const { entryId } = keepsId ? { entryId: Number(file.entryId) } : nextFileIds(tables);
  const create = function* (parentId: number): Steps<void> {
    const name = freeName(tables, { parentId, entryId, name: file.name, isFolder: false });
    const spelling = name === file.name ? file.spelling : undefined;
    let opening: readonly DomainEvent[] = [{ kind: "fileCreated", entryId, parentId, name, ownerId, spelling }];
    for (const record of versions) {
      const versionId = isLegacy(file) ? entryId : Number(record.versionId);
      yield commitStep(tables, record, { entryId, versionId }, opening);
      opening = [];
    }
    if (isTrashed) yield [{ kind: "entryTrashed", entryId, sourceParentId: parentId }];
  };
  yield* file.isHidden === true
    ? withFreeName(tables, { parentId: folderId, name: file.name }, create)
    : create(folderId);
}

/** Returns the step that commits a recorded version, dated at the time when it was originally stored. */
function commitStep(
  tables: TableReader,
  record: Label,
  ids: { readonly entryId: number; readonly versionId: number },
  opening: readonly DomainEvent[] = [],
): Step {
  const events = [...opening, ...contentEvents(tables, record, ids)];
  return record.versionRow.length === 0 ? events : { events, datedAtMs: recordedFields(record.versionRow).createdAtMs };
}

/**
 * Replays changes to a version's Object Lock, ACL and metadata. If the recovery records are incomplete, a change is
 * replayed only if it makes the lock or the ACL stricter.
 */
function* updateVersion(tree: RecoveryTree, record: Label, present: VersionRecord): Steps<void> {
  if (record.versionRow.length === 0) return;
  const wanted = recordedFields(record.versionRow);
  const { retentionMode, retainUntilMs, hasLegalHold, publicLinkId, objectMetadata = noBytes } = wanted;
  const ids = { entryId: present.entryId, versionId: Number(record.versionId) };
  const isCurrent = present.newerVersionId === 0;
  const mayBeListed = wanted.listedAs !== undefined && (isCurrent || present.listedAs !== undefined);
  if (!hasSameLock(wanted, present) && mayBeListed && (tree.isComplete() || isAtLeastAsStrict(wanted, present)))
    yield [{ kind: "versionLockSet", ...ids, retentionMode, retainUntilMs, hasLegalHold }];
  if (publicLinkId !== present.publicLinkId && (tree.isComplete() || publicLinkId === undefined))
    yield [{ kind: "objectAclSet", ...ids, publicLinkId }];
  if (!tree.isComplete()) return;
  if (isCurrent) yield* replayResaves(wanted, present);
  if (!equalBytes(objectMetadata, present.objectMetadata ?? noBytes))
    yield [{ kind: "objectMetadataSet", ...ids, objectMetadata }];
}

function isAtLeastAsStrict(wanted: ObjectLock, present: ObjectLock): boolean {
  return (
    (protectionEndOf(wanted) ?? 0) >= (protectionEndOf(present) ?? 0) &&
    (wanted.retainUntilMs ?? 0) >= (present.retainUntilMs ?? 0) &&
    (present.retentionMode !== retentionModes.compliance || wanted.retentionMode === retentionModes.compliance)
  );
}

/** Replays the saves that stored the same content again, and therefore created no version. */
function* replayResaves(wanted: ReturnType<typeof recordedFields>, present: VersionRecord): Steps<void> {
  const { modifiedAtMs, clientChecksums, objectEtag, objectMetadata = noBytes, storedAtMs, publicLinkId } = wanted;
  const resaved = { kind: "versionResaved", entryId: present.entryId, modifiedAtMs, clientChecksums } as const;
  const hasOtherTime = modifiedAtMs !== present.modifiedAtMs;
  const wasSavedAgain = storedAtMs !== present.storedAtMs || objectEtag !== present.objectEtag || hasOtherTime;
  if (storedAtMs !== undefined && wasSavedAgain)
    yield { events: [{ ...resaved, objectEtag, objectMetadata, isFromS3: true, publicLinkId }], datedAtMs: storedAtMs };
  // A save through another protocol also stops S3 from deleting the version permanently.
  if (wanted.isFromS3 !== true && (present.isFromS3 === true || hasOtherTime)) yield [resaved];
}
