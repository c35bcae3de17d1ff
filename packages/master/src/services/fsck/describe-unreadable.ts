/** Describes the versions and uploads that an unreadable chunk belongs to. */
import { create } from "@bufbuild/protobuf";
import { chunkAvailability, chunkTable, worstAvailability } from "@holdfast/domain/cluster";
import { userName } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import {
  isCancelled,
  lineageOf,
  pathOf,
  placeOfVersion,
  readVersion,
  resolveOwnerId,
  unreadableToWire,
  uploadTable,
} from "@holdfast/domain/tree";
import {
  UnreadableUploadSchema,
  UnreadableVersionSchema,
  type UnreadableUpload,
  type UnreadableVersion,
} from "@holdfast/proto/fsck/v1/fsck";

/**
 * Describes a version if `chunkId` is its first unreadable chunk, so that each version is listed only once. Otherwise,
 * returns an empty list. `firstUnreadable` caches each version's first unreadable chunk between calls. The generator
 * yields after each row that it reads, so that the caller can pause.
 */
export function* describeVersion(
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
  const place = placeOfVersion(tables, versionId, version);
  if (place === undefined || availability === "readable") return [];
  return [
    create(UnreadableVersionSchema, {
      entryId: BigInt(version.entryId),
      versionId: BigInt(versionId),
      ownerEmail: place.ownerName,
      path: place.path,
      isInTrash: place.isInTrash,
      isCurrent: place.isCurrent,
      sizeBytes: BigInt(version.sizeBytes),
      unreadable: unreadableToWire[availability],
    }),
  ];
}

/**
 * Describes the upload that holds a chunk. Returns an empty list if there is no such upload or it has been cancelled.
 */
export function describeUpload(tables: TableReader, chunkId: number): readonly UnreadableUpload[] {
  const row = tables.get(chunkTable, [chunkId]);
  const upload = row?.holderUploadId ? tables.get(uploadTable, [row.holderUploadId]) : undefined;
  if (row === undefined || upload === undefined || isCancelled(upload)) return [];
  return [
    create(UnreadableUploadSchema, {
      uploadId: row.holderUploadId,
      ownerEmail: userName(tables, resolveOwnerId(tables, upload.receiverId ?? upload.uploaderId).ownerId),
      path: pathOf([upload, ...lineageOf(tables, upload.parentId)]),
      unreadable: unreadableToWire[chunkAvailability(tables, chunkId, row)],
      chunkId: BigInt(chunkId),
    }),
  ];
}
