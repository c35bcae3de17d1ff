import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { encodeRecordedRow } from "@holdfast/domain/changes";
import { chunkTable } from "@holdfast/domain/cluster";
import { usersTable, type UserRecord } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import {
  entryKind,
  entryTable,
  isGone,
  isTrashedItself,
  modificationTimeOf,
  ownerOf,
  readVersion,
  versionsOf,
  versionWithin,
  type EntryRecord,
  type VersionRecord,
} from "@holdfast/domain/tree";
import {
  LabelledChunkSchema,
  LabelledRowSchema,
  LabelSchema,
  type Label,
  type LabelledChunk,
} from "@holdfast/proto/machines/v1/machines";
import { FolderPaths, namesOf } from "./folder-paths.ts";

/**
 * The template for new recovery records. It is a plain copy of an empty message, because V8 stores the object that
 * `create` returns as a slow dictionary.
 */
export const emptyRecord = { ...create(LabelSchema) };

/** Describes a chunk for a recovery record. */
export function recordedChunk(tables: TableReader, chunkId: number): LabelledChunk {
  const { generation, lengthBytes, sha256 } = must(tables.get(chunkTable, [chunkId]), "a held chunk is placed");
  return create(LabelledChunkSchema, { chunkId: BigInt(chunkId), generation, lengthBytes, sha256 });
}

/**
 * Builds the recovery records of entries. It caches folder paths, the last owner and the last pack, because consecutive
 * entries often have these in common.
 */
export class RecoveryRecordBuilder {
  /** The number of records that the `row` method has created. */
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

  /**
   * Returns the recovery record for a table row, and increments `rowCount`. If `value` is undefined, the record says
   * that the row was deleted.
   */
  row(key: Uint8Array, value: Uint8Array | undefined): Label {
    this.rowCount++;
    return { ...emptyRecord, row: create(LabelledRowSchema, { key, value }) };
  }

  /**
   * Yields the recovery record for a version in a versioned bucket whose row has changed. A current version with an id
   * above `knownVersionId` is skipped, because it is listed separately as a new version.
   */
  *changedVersion(versionId: number, knownVersionId: number): Generator<Label | undefined> {
    const version = readVersion(this.#tables, versionId);
    const entry = version && this.#tables.get(entryTable, [version.entryId]);
    if (version === undefined || entry === undefined || this.isDeleted(entry)) return;
    if (entry.versionId !== versionId) yield yield* this.#olderVersion(versionId, version);
    else if (versionId <= knownVersionId) yield* this.record(version.entryId, entry);
  }

  /**
   * Yields an entry's recovery record, unless the entry was deleted. It also yields undefined for each row that it
   * reads, so that the caller can pause regularly.
   */
  *record(entryId: number, entry: EntryRecord, { withListedVersions = false } = {}): Generator<Label | undefined> {
    const tables = this.#tables;
    if (this.isDeleted(entry)) return yield undefined;
    const place = this.#placeAndOwner(entryId, entry);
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
      isInTrash: place.isTrashed || above.isInTrash,
      olderVersionIds,
      ...(yield* this.#content(entry.versionId, version)),
    };
  }

  /** Returns a record with the fields that files and folders have in common. */
  #placeAndOwner(entryId: number, entry: EntryRecord): Label {
    const tables = this.#tables;
    const ownerId = ownerOf(tables, entry);
    if (this.#lastOwner?.ownerId !== ownerId) this.#lastOwner = { ownerId, row: tables.get(usersTable, [ownerId]) };
    const owner = this.#lastOwner.row;
    // A hidden file is recorded as trashed, so that it goes to the trash if its delete marker cannot be restored.
    const isTrashed = isTrashedItself(entry) || entry.hiddenKey !== undefined;
    return {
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
