import { create } from "@bufbuild/protobuf";
import {
  ListUnreadableResponseSchema,
  UnreadableCursorSchema,
  UnreadableUploadSchema,
  UnreadableVersionSchema,
  type ListUnreadableResponse,
  type UnreadableCursor,
  type UnreadableUpload,
  type UnreadableVersion,
} from "@holdfast/proto/fsck/v1/fsck";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../../application/table-range.ts";
import { chunkAvailability, worstAvailability } from "../../domain/cluster/chunks/availability.ts";
import { bucketOf } from "../../domain/cluster/chunks/inventory-digest.ts";
import { chunkTable, copySetChunkTable } from "../../domain/cluster/chunks/tables.ts";
import { holdersFrom } from "../../domain/files/changes/holders.ts";
import { parseHiddenKey } from "../../domain/files/tree/bucket-versioning.ts";
import { unreadableToWire } from "../../domain/files/tree/entry-message.ts";
import { lineageOf, type NumberedEntry } from "../../domain/files/tree/lookup.ts";
import { ownerOf, resolveOwnerId } from "../../domain/files/tree/new-owners.ts";
import { uploadTable } from "../../domain/files/tree/upload-tables.ts";
import { readVersion } from "../../domain/files/tree/versions.ts";
import { requestInteger } from "../../domain/kernel/request.ts";
import { userName } from "../../domain/kernel/users.ts";
import { readerOf, type TableReader } from "../../domain/store/tables.ts";

/** A page ends after the item with which it reaches either limit: the number of rows read, or the number of items. */
const pageRowsMax = 5000;
const pageItemsMax = 500;
/** After reading this many rows, the listing pauses so that the leader's other work can run. */
const sliceRowsMax = 200;
/** The placeholder for the holder of a chunk that belongs to no version. No real version has this id. */
const noVersionId = 0;

export interface UnreadableSource {
  readonly store: KeyValueStore;
  /** Keys of the copy sets whose chunks can't be read. */
  readonly setKeys: readonly string[];
  readonly pause: () => Promise<void>;
}

/**
 * Returns a page of `FsckService.ListUnreadable`. It only reads rows about unreadable chunks, so it costs nothing in a
 * healthy cluster.
 */
export async function listUnreadable(
  source: UnreadableSource,
  cursor: UnreadableCursor | undefined,
): Promise<ListUnreadableResponse> {
  const tables = readerOf(source.store);
  const page = create(ListUnreadableResponseSchema);
  // For each version seen so far, the id of its first unreadable chunk.
  const firstUnreadable = new Map<number, number | undefined>();
  let rowCount = 0;
  for await (const { copySet, chunkId, holderOffset, versionId } of holdersAfter(source, cursor)) {
    if (rowCount >= pageRowsMax || page.versions.length + page.uploads.length >= pageItemsMax)
      return { ...page, next: create(UnreadableCursorSchema, { copySet, chunkId: BigInt(chunkId), holderOffset }) };
    if (versionId === noVersionId) page.uploads.push(...describeUpload(tables, chunkId));
    const steps = describeVersion(tables, { versionId, chunkId }, firstUnreadable);
    for (let isDone = false; !isDone;) {
      const step = steps.next();
      if (step.done === true) page.versions.push(...step.value);
      isDone = step.done === true;
      rowCount += 1;
      if (rowCount % sliceRowsMax === 0) await source.pause();
    }
  }
  return page;
}

/** Yields each holder of each chunk in the copy sets, starting at the cursor. */
async function* holdersAfter({ store, setKeys }: UnreadableSource, cursor: UnreadableCursor | undefined) {
  const firstChunkId = requestInteger(cursor?.chunkId ?? 0n, "chunk_id");
  for (const copySet of setKeys.filter((key) => key >= (cursor?.copySet ?? "")).toSorted()) {
    const startId = copySet === cursor?.copySet ? firstChunkId : 0;
    const range = { prefix: [copySet, bucketOf(startId), startId], through: [copySet] } as const;
    for await (const [[, , chunkId]] of tableRange(store, copySetChunkTable, range)) {
      const offset = chunkId === startId ? (cursor?.holderOffset ?? 0) : 0;
      // The limit exceeds the size of a page, so that it never cuts a page short.
      const versionIds = holdersFrom(readerOf(store), chunkId, { offset, limit: pageRowsMax + 1 });
      for (const [position, versionId] of (versionIds.length > 0 ? versionIds : [noVersionId]).entries())
        yield { copySet, chunkId, holderOffset: offset + position, versionId };
    }
  }
}

/**
 * Describes a version if `chunkId` is its first unreadable chunk, so that each version is listed only once. Otherwise
 * returns an empty list. The generator yields once for each row that it reads.
 */
function* describeVersion(
  tables: TableReader,
  { versionId, chunkId }: { readonly versionId: number; readonly chunkId: number },
  firstUnreadable: Map<number, number | undefined>,
): Generator<undefined, readonly UnreadableVersion[], undefined> {
  if (firstUnreadable.has(versionId) && firstUnreadable.get(versionId) !== chunkId) return [];
  const version = readVersion(tables, versionId);
  if (version === undefined) return [];
  firstUnreadable.set(versionId, undefined);
  for (const candidateId of version.chunkIds) {
    if ((yield* worstAvailability(tables, [candidateId])) === "readable") continue;
    firstUnreadable.set(versionId, candidateId);
    break;
  }
  if (firstUnreadable.get(versionId) !== chunkId) return [];
  const availability = yield* worstAvailability(tables, version.chunkIds);
  const lineage = lineageOf(tables, version.entryId);
  const [entry] = lineage;
  if (entry === undefined || availability === "readable") return [];
  return [
    create(UnreadableVersionSchema, {
      entryId: BigInt(version.entryId),
      versionId: BigInt(versionId),
      ownerEmail: userName(tables, ownerOf(tables, entry)),
      path: pathOf([{ name: entry.hiddenKey ? parseHiddenKey(entry.hiddenKey).key : entry.name }, ...lineage.slice(1)]),
      isInTrash: lineage.at(-1)?.trashedAtMs !== 0,
      isCurrent: entry.versionId === versionId && entry.hiddenKey === undefined,
      sizeBytes: BigInt(version.sizeBytes),
      unreadable: unreadableToWire[availability],
    }),
  ];
}

/**
 * Describes the upload that holds a chunk. Returns an empty list if there is no such upload or it has been cancelled.
 */
function describeUpload(tables: TableReader, chunkId: number): readonly UnreadableUpload[] {
  const row = tables.get(chunkTable, [chunkId]);
  const upload = row?.holderUploadId ? tables.get(uploadTable, [row.holderUploadId]) : undefined;
  if (row === undefined || upload === undefined || upload.expiresAtMs === 0) return [];
  return [
    create(UnreadableUploadSchema, {
      uploadId: row.holderUploadId,
      ownerEmail: userName(tables, resolveOwnerId(tables, upload.ownerId).ownerId),
      path: pathOf([upload, ...lineageOf(tables, upload.parentId)]),
      unreadable: unreadableToWire[chunkAvailability(tables, chunkId, row)],
      chunkId: BigInt(chunkId),
    }),
  ];
}

function pathOf(lineage: readonly Pick<NumberedEntry, "name">[]): string {
  const names = lineage.map(({ name }) => name).filter((name) => name !== "");
  return `/${names.toReversed().join("/")}`;
}
