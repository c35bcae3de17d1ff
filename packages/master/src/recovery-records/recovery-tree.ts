import type { Label } from "@holdfast/proto/machines/v1/machines";
import { readProgress } from "../application/fold-entry.ts";
import { entryTable } from "../domain/files/entries/state.ts";
import { versionsOf } from "../domain/files/entries/versions.ts";
import { idFloorCounter, readCounter } from "../domain/kernel/state.ts";
import type { TableReader } from "../domain/store/tables.ts";
import type { RecordedOwner } from "./plan.ts";

/** Where an entry was according to its last recovery record. */
export interface Place extends RecordedOwner {
  /** With `isTrashed`, the former folder. 0 for a root folder. */
  readonly parentId: number;
  readonly name: string;
  readonly isTrashed: boolean;
  /** With `isTrashed`: it is below a delete marker. */
  readonly isHidden: boolean;
  readonly revision: number;
  readonly modifiedAtMs: number;
}

/** Where an entry was at the time of the last recovery record. */
export interface Location {
  readonly state: "alive" | "trashed" | "deleted";
  /** The folders below the owner's root. Only if it is alive. */
  readonly folders: readonly string[];
  readonly owner: RecordedOwner;
}

/**
 * What a file of recovery records says about the time after a backup. Give it all recovery records in order with `add` before anything is asked
 * or the tables change. It holds all folders and the files that changed, but of other files only one bit.
 */
export class RecoveryTree {
  /** Records of the file that could not be read. */
  damagedCount = 0;
  /** By version, the last compaction since the backup. */
  readonly compactions = new Map<bigint, Label>();
  /** For files with newer content than in the backup: the position of their last recovery record in the file, from 0. */
  readonly newestRecordPositions = new Map<bigint, number>();
  /** Entries of the backup that have a recovery record from after it. */
  readonly changedIds = new Set<number>();
  readonly deletedIds = new Set<number>();
  /** By account, the log index at which it last emptied its trash. */
  readonly emptiedAt = new Map<number, number>();

  readonly #backup: TableReader;
  readonly #backupIndex: number;
  readonly #backupVersionId: number;
  readonly #backupEntryId: number;
  readonly #places = new Map<number, Place>();
  readonly #recordedIds = new IdSet();
  readonly #deletedVersionIds = new Set<number>();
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

  /** Takes the next recovery record; undefined stands for a damaged record. */
  add(record: Label | undefined): void {
    const position = this.#recordCount++;
    if (record === undefined) return void this.damagedCount++;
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
      if (record.versionId > this.#backupVersionId) this.newestRecordPositions.set(record.entryId, position);
      // Recovery records of earlier releases know only the content and the path.
      if (record.revision > 0n) this.#addEntry(record, isNewer);
    }
  }

  #addEntry(record: Label, isNewer: boolean): void {
    const entryId = Number(record.entryId);
    const known = entryId > this.#backupEntryId ? undefined : this.#backup.get(entryTable, [entryId]);
    if (record.isFolder || (known !== undefined && isNewer)) this.#places.set(entryId, placeOf(record));
    if (known === undefined) return;
    this.#recordedIds.add(entryId);
    if (isNewer) this.changedIds.add(entryId);
    if (known.versionCount === 1 && known.versionId === Number(record.versionId)) return;
    for (const { versionId } of versionsOf(this.#backup, known))
      if (versionId < record.versionId && !record.olderVersionIds.includes(BigInt(versionId)))
        this.#deletedVersionIds.add(versionId);
  }

  /**
   * Versions of the backup that their files had lost. Recovery records from another log prove nothing by what they lack: that log may
   * have begun with an older backup.
   */
  deletedVersionIds(): Iterable<number> {
    return this.#isSameLog ? this.#deletedVersionIds : [];
  }

  /** Whether an entry of the backup is lacking in a full listing that is known to be whole, and so was deleted before it. */
  isAbsent(entryId: number): boolean {
    if (!this.#isSameLog || this.damagedCount > 0) return false;
    return entryId <= this.#completeThroughEntryId && !this.#recordedIds.has(entryId);
  }

  /** Up to which version the backup and the recovery records lack nothing. Another machine's recovery records that go further know more. */
  knownVersionId(): number {
    const isWhole = this.damagedCount === 0 && this.#completeThroughEntryId > 0;
    return Math.max(this.#backupVersionId, isWhole ? this.#throughVersionId : 0);
  }

  /** The place of a folder, or of an entry in `changedIds`. */
  placeOf(entryId: number): Place | undefined {
    return this.#places.get(entryId);
  }

  /** Follows the folders' own recovery records upwards. Undefined if one of them is lacking. */
  locate(entryId: number, place: Place): Location | undefined {
    const folders: string[] = [];
    const passedIds = new Set<number>();
    for (let [id, current]: [number, Place | undefined] = [entryId, place]; !passedIds.has(id);) {
      if (this.deletedIds.has(id)) return { state: "deleted", folders: [], owner: place };
      if (current === undefined) return undefined;
      if (current.isTrashed) {
        // What was trashed and deleted within one log entry is in `deletedIds`.
        const isEmptied = !current.isHidden && current.revision < (this.emptiedAt.get(current.ownerId) ?? 0);
        return { state: isEmptied ? "deleted" : "trashed", folders: [], owner: current };
      }
      if (current.parentId === 0) return { state: "alive", folders, owner: current };
      if (id !== entryId) folders.unshift(current.name);
      passedIds.add(id);
      id = current.parentId;
      current = this.#places.get(id);
    }
    return undefined;
  }

  /** Where a file was. If the recovery record of a folder is lacking, the path in the file's own recovery record counts, which may be older. */
  locateFile(record: Label): Location {
    const located = record.revision === 0n ? undefined : this.locate(Number(record.entryId), placeOf(record));
    if (located !== undefined) return located;
    const state = this.deletedIds.has(Number(record.entryId)) ? "deleted" : record.isInTrash ? "trashed" : "alive";
    return { state, folders: record.folders, owner: placeOf(record) };
  }
}

function placeOf(record: Label): Place {
  return {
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

/** A set of ids as bitmaps, because a `Set` holds at most 2^24 values. */
class IdSet {
  static readonly #pageBits = 1 << 16;
  readonly #pages = new Map<number, Uint8Array>();

  add(id: number): void {
    const number = Math.floor(id / IdSet.#pageBits);
    const page = this.#pages.get(number) ?? new Uint8Array(IdSet.#pageBits / 8);
    const bit = id % IdSet.#pageBits;
    page[bit >> 3] = (page[bit >> 3] ?? 0) | (1 << (bit & 7));
    this.#pages.set(number, page);
  }

  has(id: number): boolean {
    const bit = id % IdSet.#pageBits;
    return ((this.#pages.get(Math.floor(id / IdSet.#pageBits))?.[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0;
  }
}
