import { create } from "@bufbuild/protobuf";
import { toHex } from "@holdfast/base";
import { recordedPrefixes, watchedPrefixes } from "@holdfast/domain";
import { compactedTable, holdersOf } from "@holdfast/domain/changes";
import { isInitialised, idFloorCounter, readCounter, readLevel } from "@holdfast/domain/kernel";
import { parseTableKey, readerOf, type TableReader } from "@holdfast/domain/store";
import {
  changeJournalTable,
  entryTable,
  journalRowsMax,
  lastChangeNumber,
  readVersion,
  versionTable,
} from "@holdfast/domain/tree";
import { ListingEndSchema, type Label } from "@holdfast/proto/machines/v1/machines";
import type { KeyValueSnapshot } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import { rowsWithPrefix, tableRange, type TableRange } from "../indexes/table-range.ts";
import { emptyRecord, recordedChunk, RecoveryRecordBuilder } from "./record-builder.ts";

/** The listing yields to the leader's other work after this many rows. */
const stepRowsMax = 200;
/** The listing also yields after this many bytes, because some rows, such as object metadata, are large. */
const stepBytesMax = 1 << 20;

/**
 * Describes how up to date a machine's recovery records are. If `versionId` is 0 and there is no change number, the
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
 * Returns the position that a machine reaches once it has received the output of `listRecoveryRecords`.
 * `needsFullListing` is true if the change journal no longer reaches back to `from`.
 */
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
  const hasRows = to.changeNumber !== undefined && isInitialised(tables);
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
  for await (const [[entryId], entry] of tableRange(snapshot, entryTable))
    yield builder.record(entryId, entry, { withListedVersions: true });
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
 * Yields the records that say where a compaction has moved each version. Older versions are included, because a backup
 * would otherwise point them to a pack that no longer exists.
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
