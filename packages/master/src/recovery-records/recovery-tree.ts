import { equalBytes, type SuspensionReason } from "@holdfast/base";
import { recordedFields } from "@holdfast/domain/changes";
import { idFloorCounter, readCounter } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { entryTable, readVersion, versionsOf, type VersionRecord } from "@holdfast/domain/tree";
import type { Label } from "@holdfast/proto/machines/v1/machines";
import { readProgress } from "../application/fold-entry.ts";
import type { RecordedOwner } from "./plan.ts";
import { RecordedState } from "./recorded-state.ts";
import { IdSet } from "./id-set.ts";

/** Where an entry was according to its last recovery record. */
export interface Place
  extends RecordedOwner, Pick<Label, "isFolder" | "spelling" | "isFromS3" | "isImplied" | "objectMetadata"> {
  /**
   * The id of the entry's folder, or of its former folder if the entry is in the trash. As in the table rows, the value
   * is 0 for a root folder.
   */
  readonly parentId: number;
  readonly name: string;
  readonly isTrashed: boolean;
  /** Whether an S3 delete marker hides the entry. A hidden entry also counts as trashed. */
  readonly isHidden: boolean;
  readonly revision: number;
  readonly modifiedAtMs: number;
}

/** The state, path and owner of an entry after all recovery records have been applied. */
export interface Location {
  readonly state: "alive" | "trashed" | "deleted";
  /** The names of the folders below the owner's root. They are only meaningful if the entry is alive. */
  readonly folders: readonly string[];
  readonly owner: RecordedOwner;
}

/**
 * Describes the changes since a backup, based on a file of recovery records. Call `read` before any other method and
 * before the tables change. All folders and changed files are kept in memory, whereas each unchanged file takes only
 * one bit.
 */
export class RecoveryTree {
  /** The number of records that could not be read. */
  damagedCount = 0;
  /** The last compaction of each version since the backup. */
  readonly compactions = new Map<bigint, Label>();
  /**
   * Maps each file that differs from the backup to the zero-based position of the last record about that file or one of
   * its versions.
   */
  readonly lastRecordPositions = new Map<bigint, number>();
  /** The table rows from the recovery records. This is undefined if they are missing or older than the backup. */
  rows: RecordedState | undefined;
  /** The reason why the restore may have lost revocations, or undefined if the recovery records show no such reason. */
  flaw: SuspensionReason | undefined;
  /** The entries in the backup that have a newer recovery record. */
  readonly changedIds = new Set<number>();
  readonly deletedIds = new Set<number>();
  /** The log index at which each account last emptied its trash. */
  readonly emptiedAt = new Map<number, number>();

  readonly #backup: TableReader;
  readonly #backupIndex: number;
  readonly #backupVersionId: number;
  readonly #backupEntryId: number;
  readonly #places = new Map<number, Place>();
  readonly #recordedIds = new IdSet();
  readonly #deletedVersionIds = new Set<number>();
  readonly #revertedVersionIds = new Set<number>();
  #completeThroughEntryId = 0;
  #isSameLog = false;
  #recordCount = 0;
  #throughVersionId = 0;

  constructor(backup: TableReader) {
    this.#backup = backup;
    this.#backupIndex = readProgress(backup).appliedIndex;
    this.#backupVersionId = readCounter(backup, "id:version");
    this.#backupEntryId = readCounter(backup, "id:entry");
  }

  /**
   * Reads all recovery records. An undefined item stands for a damaged record. Errors from `RecordedState.add` are
   * passed on.
   */
  async read(records: AsyncIterable<Label | undefined>): Promise<void> {
    const rows = new RecordedState();
    for await (const record of records) {
      rows.add(record);
      this.#add(record);
    }
    this.rows = rows.continues(this.#backup) ? rows : undefined;
    this.flaw = rows.flawFor(this.#backup);
  }

  /** Whether each item's last record describes its final state, and is no older than the backup. */
  isComplete(): boolean {
    return this.flaw === undefined;
  }

  /** Returns whether the records contain any change that a restore may have to replay. */
  hasChanges(): boolean {
    const hasNewFolders = this.folderIds({ onlyNew: true }).next().done !== true;
    return hasNewFolders || this.compactions.size + this.lastRecordPositions.size + this.changedIds.size > 0;
  }

  /** Whether a record describes a version that was stored after the backup. */
  isNewVersion({ versionId }: Label): boolean {
    return versionId > this.#backupVersionId;
  }

  /**
   * Yields the ids of all recorded folders. With `onlyNew`, yields only the folders that were created after the backup.
   */
  *folderIds({ onlyNew = false } = {}): Generator<number> {
    for (const [entryId, { isFolder }] of this.#places)
      if (isFolder && (!onlyNew || entryId > this.#backupEntryId)) yield entryId;
  }

  #add(record: Label | undefined): void {
    const position = this.#recordCount++;
    if (record === undefined) this.damagedCount += 1;
    if (record === undefined || record.row !== undefined) return;
    const isNewer = record.revision > this.#backupIndex;
    if (record.listingEnd !== undefined) {
      const { idFloor, completeThroughEntryId, throughVersionId } = record.listingEnd;
      this.#throughVersionId = Number(throughVersionId);
      this.#isSameLog = Number(idFloor) === readCounter(this.#backup, idFloorCounter);
      this.#completeThroughEntryId ||= Number(completeThroughEntryId);
    } else if (record.compactionId > 0n) {
      if (record.compactionId > this.#backupVersionId) this.compactions.set(record.versionId, record);
    } else if (record.isTrashEmptied) {
      if (isNewer) this.emptiedAt.set(Number(record.ownerId), Number(record.revision));
    } else if (record.isDeleted) {
      if (isNewer) this.deletedIds.add(Number(record.entryId));
    } else {
      const isChanged = this.lastRecordPositions.has(record.entryId) || isNewer || this.#differsFromBackup(record);
      if (!record.isFolder && isChanged) this.lastRecordPositions.set(record.entryId, position);
      // Recovery records from earlier Holdfast releases have no revision, and contain only a file's content and path.
      if (record.revision > 0n) this.#addEntry(record, isNewer);
    }
  }

  #differsFromBackup(record: Label): boolean {
    if (this.isNewVersion(record)) return true;
    const known = record.versionRow.length === 0 ? undefined : readVersion(this.#backup, Number(record.versionId));
    if (known === undefined) return false;
    const last = recordedFields(record.versionRow);
    const hasSameMetadata = equalBytes(known.objectMetadata ?? noBytes, last.objectMetadata ?? noBytes);
    return !hasSameLock(known, last) || !hasSameMetadata || known.publicLinkId !== last.publicLinkId;
  }

  #addEntry(record: Label, isNewer: boolean): void {
    const entryId = Number(record.entryId);
    const known = entryId > this.#backupEntryId ? undefined : this.#backup.get(entryTable, [entryId]);
    const isPlaced = record.isFolder || record.isHidden === true || this.#places.has(entryId);
    if (isPlaced || (known !== undefined && isNewer)) this.#places.set(entryId, placeOf(record));
    if (known === undefined) return;
    this.#recordedIds.add(entryId);
    if (isNewer) this.changedIds.add(entryId);
    if (known.versionCount === 1 && known.versionId === Number(record.versionId)) return;
    for (const { versionId } of versionsOf(this.#backup, known))
      if (versionId < record.versionId && !record.olderVersionIds.includes(BigInt(versionId)))
        this.#deletedVersionIds.add(versionId);
      else if (isNewer && versionId > record.versionId) this.#revertedVersionIds.add(versionId);
  }

  /**
   * Returns the ids of older versions that are in the backup but have since been deleted. The result is empty if the
   * recovery records come from a different log. That log may have started from an older backup, so a missing record
   * does not prove that a version was deleted.
   */
  deletedVersionIds(): Iterable<number> {
    return this.#isSameLog ? this.#deletedVersionIds : [];
  }

  /**
   * Returns the ids of versions in the backup that were later deleted while they were current, which made an older
   * version current again.
   */
  revertedVersionIds(): Iterable<number> {
    return this.#isSameLog && this.isComplete() ? this.#revertedVersionIds : [];
  }

  /**
   * Returns true if an entry in the backup is missing from an undamaged full listing. Such an entry must have been
   * deleted before the listing was made.
   */
  isAbsent(entryId: number): boolean {
    return this.listsAllEntries() && entryId <= this.#completeThroughEntryId && !this.#recordedIds.has(entryId);
  }

  /** Whether the records contain an intact full listing, without which no entry counts as absent. */
  listsAllEntries(): boolean {
    return this.#isSameLog && this.damagedCount === 0 && this.#completeThroughEntryId > 0;
  }

  /**
   * Returns the highest version id up to which the backup and these records contain every file version. Another
   * machine's recovery records add information only if they go beyond this id.
   */
  knownVersionId(): number {
    const isWhole = this.damagedCount === 0 && this.#completeThroughEntryId > 0;
    return Math.max(this.#backupVersionId, isWhole ? this.#throughVersionId : 0);
  }

  /**
   * Returns the recorded place of an entry. Places are kept only for folders, hidden files and the entries in
   * `changedIds`.
   */
  placeOf(entryId: number): Place | undefined {
    return this.#places.get(entryId);
  }

  /**
   * Locates an entry by following the records of its parent folders up to the root. Returns undefined if a folder's
   * record is missing.
   */
  locate(entryId: number, place: Place): Location | undefined {
    const folders: string[] = [];
    const passedIds = new Set<number>();
    for (let [id, current]: [number, Place | undefined] = [entryId, place]; !passedIds.has(id);) {
      if (this.deletedIds.has(id)) return { state: "deleted", folders: [], owner: place };
      if (current === undefined) return undefined;
      // A file that is hidden by a delete marker counts as trashed or deleted only if its bucket does.
      if (current.isTrashed && !current.isHidden) {
        // Entries that were trashed and deleted within a single log entry are in `deletedIds`.
        const isEmptied = current.revision < (this.emptiedAt.get(current.ownerId) ?? 0);
        return { state: isEmptied ? "deleted" : "trashed", folders: [], owner: current };
      }
      if (current.parentId === 0) return { state: "alive", folders: folders.reverse(), owner: current };
      if (id !== entryId) folders.push(current.name);
      passedIds.add(id);
      id = current.parentId;
      current = this.#places.get(id);
    }
    return undefined;
  }

  /**
   * Locates a file. If the record of a parent folder is missing, the path comes from the file's own record and may be
   * out of date.
   */
  locateFile(record: Label): Location {
    const located = record.revision === 0n ? undefined : this.locate(Number(record.entryId), placeOf(record));
    if (located !== undefined) return located;
    const recordedState = record.isInTrash ? "trashed" : "alive";
    const state = this.deletedIds.has(Number(record.entryId)) ? "deleted" : recordedState;
    return { state, folders: record.folders, owner: placeOf(record) };
  }
}

const noBytes = new Uint8Array(0);

type Lock = Pick<VersionRecord, "listedAs" | "retentionMode" | "retainUntilMs" | "hasLegalHold">;

/** Whether two rows of a version agree on its Object Lock, and on whether a bucket lists it. */
export function hasSameLock(one: Lock, other: Lock): boolean {
  return (["listedAs", "retentionMode", "retainUntilMs", "hasLegalHold"] as const).every(
    (field) => one[field] === other[field],
  );
}

function placeOf(record: Label): Place {
  return {
    isFolder: record.isFolder,
    spelling: record.spelling,
    isFromS3: record.isFromS3,
    isImplied: record.isImplied,
    objectMetadata: record.objectMetadata,
    parentId: Number(record.parentId),
    name: record.name,
    isTrashed: record.isTrashed,
    isHidden: record.isHidden === true,
    revision: Number(record.revision),
    modifiedAtMs: Number(record.modifiedAtMs),
    ownerId: Number(record.ownerId),
    ownerEmail: record.ownerEmail,
    isOwnerAdmin: record.isOwnerAdmin,
    isOwnerDisabled: record.isOwnerDisabled,
    teamName: record.teamName,
  };
}
