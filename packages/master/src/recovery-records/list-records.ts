import { create } from "@bufbuild/protobuf";
import { must, toHex } from "@holdfast/base";
import {
  LabelledChunkSchema,
  LabelledRowSchema,
  LabelSchema,
  ListingEndSchema,
  type Label,
  type LabelledChunk,
} from "@holdfast/proto/machines/v1/machines";
import type { KeyValueSnapshot } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import { rowsWithPrefix, tableRange, type TableRange } from "../application/table-range.ts";
import { chunkTable } from "../domain/cluster/chunks/tables.ts";
import { compactedTable } from "../domain/files/changes/content-tables.ts";
import { encodeRecordedRow } from "../domain/files/changes/evolve-versions.ts";
import { holdersOf } from "../domain/files/changes/holders.ts";
import { changeJournalTable, journalRowsMax, lastChangeNumber } from "../domain/files/tree/change-journal.ts";
import { entryKind, entryTable, versionTable } from "../domain/files/tree/entries.ts";
import { isTrashedItself, type EntryRecord, type VersionRecord } from "../domain/files/tree/entry-record.ts";
import { isGone } from "../domain/files/tree/lookup.ts";
import { ownerOf } from "../domain/files/tree/new-owners.ts";
import { modificationTimeOf, readVersion, versionsOf, versionWithin } from "../domain/files/tree/versions.ts";
import { featureLevels, hasLevel, readLevel } from "../domain/kernel/feature-level.ts";
import { idFloorCounter, readCounter } from "../domain/kernel/state.ts";
import { usersTable, type UserRecord } from "../domain/kernel/users.ts";
import { recordedPrefixes, watchedPrefixes } from "../domain/recorded-rows.ts";
import { parseTableKey, readerOf, type TableReader } from "../domain/store/tables.ts";
import { FolderPaths, namesOf } from "./folder-paths.ts";

/** The listing yields to the leader's other work after this many rows. */
const stepRowsMax = 200;
/** The listing also yields after this many bytes, because some rows, such as object metadata, are large. */
const stepBytesMax = 1 << 20;

/**
 * The position up to which a machine's recovery records are current. Version 0 without a change number means that the
 * machine has no records.
 */
export interface RecoveryPosition {
  readonly versionId: number;
  /**
   * The number of the last change journal row that the records cover, or undefined if the records do not follow the
   * journal.
   */
  readonly changeNumber: number | undefined;
}

type Snapshot = Pick<KeyValueSnapshot, "get" | "range">;

/**
 * The template for new recovery records. It is a plain copy of an empty message, because V8 stores the object that
 * `create` returns as a slow dictionary.
 */
const emptyRecord = { ...create(LabelSchema) };

/** Returns the position after `listRecoveryRecords`, and whether `from` is too old to follow the journal. */
export function positionAfter(
  tables: TableReader,
  from: RecoveryPosition,
): RecoveryPosition & { readonly needsFullListing: boolean } {
  const last = lastChangeNumber(tables);
  const isCovered = from.changeNumber === undefined ? isEmpty(from) : from.changeNumber >= last - journalRowsMax;
  return {
    versionId: readCounter(tables, "id:version"),
    changeNumber: isCovered ? last : undefined,
    needsFullListing: !isCovered,
  };
}

function isEmpty({ versionId, changeNumber }: RecoveryPosition): boolean {
  return versionId === 0 && changeNumber === undefined;
}

/**
 * Yields, in groups, the recovery records for everything that changed between the position `from` and the snapshot.
 * Unless `from` is empty, the cost depends on the number of changes rather than the number of files.
 */
export async function* listRecoveryRecords(
  snapshot: Snapshot,
  from: RecoveryPosition,
  pause: () => Promise<void>,
): AsyncGenerator<Label[]> {
  const group: Label[] = [];
  let rowCount = 0;
  let sizeBytes = 0;
  for await (const records of recordsAfter(snapshot, from))
    for (const record of records) {
      if (record !== undefined) group.push(record);
      sizeBytes += (record?.row?.value ?? record?.objectMetadata ?? record?.versionRow)?.length ?? 0;
      rowCount += 1;
      if (rowCount < stepRowsMax && sizeBytes < stepBytesMax) continue;
      rowCount = 0;
      sizeBytes = 0;
      if (group.length > 0) yield group.splice(0);
      await pause();
    }
  if (group.length > 0) yield group;
}

/**
 * The recovery records for one table row. An undefined item stands for a row that was read but produced no record,
 * which still counts towards the work done before a pause.
 */
type RecordsOfRow = Iterable<Label | undefined>;

const noRecord: RecordsOfRow = [undefined];

async function* recordsAfter(snapshot: Snapshot, from: RecoveryPosition): AsyncGenerator<RecordsOfRow> {
  const tables = readerOf(snapshot);
  const to = positionAfter(tables, from);
  const isFull = isEmpty(from);
  const hasChanges = !isFull && to.changeNumber !== undefined && to.changeNumber !== from.changeNumber;
  if (!isFull && !hasChanges && from.versionId >= to.versionId) return;
  const builder = new RecoveryRecordBuilder(tables);
  const ids = { prefix: [from.versionId + 1], through: [Math.max(from.versionId + 1, to.versionId)] } as const;
  const hasRows = to.changeNumber !== undefined && hasLevel(tables, featureLevels.isolation);
  if (isFull && hasRows)
    for (const prefix of [...recordedPrefixes, ...watchedPrefixes])
      for await (const [key, value] of rowsWithPrefix(snapshot, prefix)) yield [builder.row(key, value)];
  yield* isFull ? allEntries(snapshot, builder) : newVersions(snapshot, builder, ids);
  for await (const [[compactionId], { chunkId }] of tableRange(snapshot, compactedTable, ids))
    yield movesInto(tables, chunkId, compactionId);
  if (hasChanges) yield* changesAfter(snapshot, builder, from);
  const rows = {
    rowCount: builder.rowCount,
    afterChangeNumber: isFull ? undefined : BigInt(from.changeNumber ?? 0),
    throughChangeNumber: BigInt(to.changeNumber ?? 0),
    atMs: BigInt(readProgress(tables).atMs),
    featureLevel: readLevel(tables),
  };
  const listingEnd = create(ListingEndSchema, {
    idFloor: BigInt(readCounter(tables, idFloorCounter)),
    throughVersionId: BigInt(to.versionId),
    completeThroughEntryId: BigInt(isFull ? readCounter(tables, "id:entry") : 0),
    rows: hasRows ? rows : undefined,
  });
  yield [{ ...emptyRecord, listingEnd }];
}

async function* allEntries(snapshot: Snapshot, builder: RecoveryRecordBuilder): AsyncGenerator<RecordsOfRow> {
  // Earlier releases would mistake an older version's record for a file's record.
  const withListedVersions = hasLevel(readerOf(snapshot), featureLevels.isolation);
  for await (const [[entryId], entry] of tableRange(snapshot, entryTable))
    yield builder.record(entryId, entry, { withListedVersions });
}

/**
 * Yields the recovery records of the files whose current version id is in a range. A version is either embedded in its
 * file's row or has its own row.
 */
async function* newVersions(
  snapshot: Snapshot,
  builder: RecoveryRecordBuilder,
  ids: TableRange<readonly [number]>,
): AsyncGenerator<RecordsOfRow> {
  for await (const [[entryId], entry] of tableRange(snapshot, entryTable, ids))
    yield entry.onlyVersion === undefined ? noRecord : builder.record(entryId, entry);
  for await (const [[versionId], { entryId }] of tableRange(snapshot, versionTable, ids)) {
    const entry = readerOf(snapshot).get(entryTable, [entryId]);
    yield entry?.versionId === versionId ? builder.record(entryId, entry) : noRecord;
  }
}

/**
 * Yields the recovery records for the change journal. Deletions come last, in case the stream is cut short. Otherwise,
 * a restore could delete a folder without knowing that some items had been moved out of it first.
 */
async function* changesAfter(
  snapshot: Snapshot,
  builder: RecoveryRecordBuilder,
  { changeNumber = 0, versionId: knownVersionId }: RecoveryPosition,
): AsyncGenerator<RecordsOfRow> {
  const tables = readerOf(snapshot);
  const revision = BigInt(readProgress(tables).appliedIndex);
  const range = { prefix: [changeNumber + 1], through: [Number.MAX_SAFE_INTEGER] } as const;
  const seenIds = new Set<number>();
  const seenKeys = new Set<string>();
  const deletions: Label[] = [];
  for await (const [, { entryId, emptiedOwnerId, index, rowKey }] of tableRange(snapshot, changeJournalTable, range)) {
    if (rowKey !== undefined && !seenKeys.has(toHex(rowKey))) {
      seenKeys.add(toHex(rowKey));
      yield rowKey[0] === versionTable.tag
        ? builder.changedVersion(parseTableKey(versionTable, rowKey)[0], knownVersionId)
        : [builder.row(rowKey, snapshot.get(rowKey))];
    }
    // A journal row stores 0 for the ids that do not apply to it.
    if (emptiedOwnerId !== 0)
      deletions.push({
        ...emptyRecord,
        isTrashEmptied: true,
        ownerId: BigInt(emptiedOwnerId),
        revision: BigInt(index),
      });
    const isNew = entryId !== 0 && !seenIds.has(entryId);
    seenIds.add(entryId);
    const entry = isNew ? tables.get(entryTable, [entryId]) : undefined;
    const exists = entry !== undefined && !builder.isDeleted(entry);
    if (isNew && !exists) deletions.push({ ...emptyRecord, isDeleted: true, entryId: BigInt(entryId), revision });
    yield exists ? builder.record(entryId, entry) : noRecord;
  }
  yield deletions;
}

/**
 * Yields the records for a compaction. Older versions are included, because a backup still locates them in a pack that
 * no longer exists.
 */
function* movesInto(tables: TableReader, chunkId: number, compactionId: number): Generator<Label> {
  const chunks = [recordedChunk(tables, chunkId)];
  for (const versionId of holdersOf(tables, chunkId))
    yield {
      ...emptyRecord,
      compactionId: BigInt(compactionId),
      versionId: BigInt(versionId),
      chunks,
      offsetBytes: readVersion(tables, versionId)?.offsetBytes,
    };
}

function recordedChunk(tables: TableReader, chunkId: number): LabelledChunk {
  const { generation, lengthBytes, sha256 } = must(tables.get(chunkTable, [chunkId]), "a held chunk is placed");
  return create(LabelledChunkSchema, { chunkId: BigInt(chunkId), generation, lengthBytes, sha256 });
}

/**
 * Builds the recovery records of entries. It caches folder paths, the last owner and the last pack, because consecutive
 * entries often have these in common.
 */
class RecoveryRecordBuilder {
  /** The number of records that `row` has made. */
  rowCount = 0;
  readonly #tables: TableReader;
  readonly #paths: FolderPaths;
  #lastOwner: { readonly ownerId: number; readonly row: UserRecord | undefined } | undefined;
  #lastChunk: LabelledChunk | undefined;

  constructor(tables: TableReader) {
    this.#tables = tables;
    this.#paths = new FolderPaths(tables);
  }

  /** Whether the entry, or a folder above it, was deleted permanently. */
  isDeleted(entry: EntryRecord): boolean {
    return isGone(this.#tables, entry) || (entry.parentId !== 0 && this.#paths.of(entry.parentId).isDeleted);
  }

  /** Returns the record of a recorded row, or of its deletion if there is no value, and counts it. */
  row(key: Uint8Array, value: Uint8Array | undefined): Label {
    this.rowCount++;
    return { ...emptyRecord, row: create(LabelledRowSchema, { key, value }) };
  }

  /**
   * Yields the recovery record of a version that a bucket lists, after the version's row has changed. A current version
   * with an id above `knownVersionId` is left to `newVersions`.
   */
  *changedVersion(versionId: number, knownVersionId: number): Generator<Label | undefined> {
    const version = readVersion(this.#tables, versionId);
    const entry = version && this.#tables.get(entryTable, [version.entryId]);
    if (version === undefined || entry === undefined || this.isDeleted(entry)) return;
    if (entry.versionId !== versionId) yield yield* this.#olderVersion(versionId, version);
    else if (versionId <= knownVersionId) yield* this.record(version.entryId, entry);
  }

  /** Yields undefined for each row that it reads, and then the recovery record, unless the entry was deleted. */
  *record(entryId: number, entry: EntryRecord, { withListedVersions = false } = {}): Generator<Label | undefined> {
    const tables = this.#tables;
    if (this.isDeleted(entry)) return yield undefined;
    const ownerId = ownerOf(tables, entry);
    if (this.#lastOwner?.ownerId !== ownerId) this.#lastOwner = { ownerId, row: tables.get(usersTable, [ownerId]) };
    const owner = this.#lastOwner.row;
    // A restore that lacks the delete markers puts a hidden file into the trash.
    const isTrashed = isTrashedItself(entry) || entry.hiddenKey !== undefined;
    const place = {
      ...emptyRecord,
      entryId: BigInt(entryId),
      revision: BigInt(entry.revision),
      parentId: BigInt(isTrashedItself(entry) ? entry.originParentId : entry.parentId),
      name: entry.name,
      spelling: entry.spelling,
      isTrashed,
      isHidden: entry.hiddenKey !== undefined || undefined,
      ownerId: BigInt(ownerId),
      ownerEmail: owner?.email ?? "",
      isOwnerAdmin: owner?.isAdmin ?? false,
      isOwnerDisabled: owner?.isDisabled ?? false,
      teamName: owner?.isTeam === true ? owner.name : undefined,
    };
    if (entry.kind === entryKind.folder) {
      const { isFromS3, isImplied, objectMetadata } = entry;
      const modifiedAtMs = BigInt(entry.modifiedAtMs);
      return yield { ...place, isFolder: true, modifiedAtMs, isFromS3, isImplied, objectMetadata };
    }
    const olderVersionIds: bigint[] = [];
    for (const older of entry.versionCount > 1 ? versionsOf(tables, entry) : []) {
      const isOlder = older.versionId !== entry.versionId;
      if (isOlder) olderVersionIds.push(BigInt(older.versionId));
      const isWanted = isOlder && withListedVersions && older.listedAs !== undefined;
      yield isWanted ? yield* this.#olderVersion(older.versionId, older) : undefined;
    }
    const version = must(versionWithin(entry) ?? readVersion(tables, entry.versionId), "a file has a version");
    const above = this.#paths.of(entry.parentId);
    yield {
      ...place,
      folders: namesOf(above),
      isInTrash: isTrashed || above.isInTrash,
      olderVersionIds,
      ...(yield* this.#content(entry.versionId, version)),
    };
  }

  *#olderVersion(versionId: number, version: VersionRecord): Generator<undefined, Label> {
    const content = yield* this.#content(versionId, version);
    return { ...emptyRecord, ...content, isOlderVersion: true, entryId: BigInt(version.entryId) };
  }

  *#content(versionId: number, version: VersionRecord): Generator<undefined, Partial<Label>> {
    const chunks: LabelledChunk[] = [];
    for (const chunkId of version.chunkIds) {
      if (this.#lastChunk?.chunkId !== BigInt(chunkId)) this.#lastChunk = recordedChunk(this.#tables, chunkId);
      chunks.push(this.#lastChunk);
      yield undefined;
    }
    return {
      versionId: BigInt(versionId),
      versionRow: encodeRecordedRow(version),
      sizeBytes: BigInt(version.sizeBytes),
      sha256: version.sha256,
      inlineContent: version.inlineContent,
      modifiedAtMs: BigInt(modificationTimeOf(version)),
      crc32: version.crc32,
      offsetBytes: version.offsetBytes,
      chunks,
    };
  }
}
