import { create } from "@bufbuild/protobuf";
import { HoldfastError, mayUseOwn, toHex } from "@holdfast/base";
import {
  ChunkLayoutSchema,
  ChunkPlaceSchema,
  FindDamagedPackResponseSchema,
  GetFileLayoutResponseSchema,
  GetUploadResponseSchema,
  ListSparsePacksResponseSchema,
  ListUploadsResponseSchema,
  StoredPartSchema,
  type ChunkLayout,
  type ChunkPlace,
  type FindDamagedPackRequest,
  type FindDamagedPackResponse,
  type GetFileLayoutRequest,
  type GetFileLayoutResponse,
  type GetUploadRequest,
  type GetUploadResponse,
  type ListSparsePacksRequest,
  type ListSparsePacksResponse,
  type ListUploadsRequest,
  type ListUploadsResponse,
  type StoredPart,
} from "@holdfast/proto/master/v1/master";
import type { KeyValueStore } from "@holdfast/runtime";
import { chunkAvailability } from "../../domain/cluster/chunks/availability.ts";
import { chunkTable, corruptTable } from "../../domain/cluster/chunks/tables.ts";
import { findEntry } from "../../domain/files/entries/access.ts";
import { heldExtentsOf, isDamagedPack, planCompaction, type HeldExtent } from "../../domain/files/content/compaction.ts";
import { extentsOf, wholeChunk, type Extent } from "../../domain/files/content/content.ts";
import type { InPlacePlan } from "../../domain/files/content/in-place.ts";
import { featureLevels, hasLevel } from "../../domain/kernel/feature-level.ts";
import { entryKind } from "../../domain/files/entries/state.ts";
import { modificationTimeOf, readVersion } from "../../domain/files/entries/versions.ts";
import { orderedPageAfter } from "../../domain/store/ordered-index.ts";
import { clusterTable } from "../../domain/kernel/state.ts";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import { readerOf, type TableReader } from "../../domain/store/tables.ts";
import { restOfTimeKey } from "../../domain/store/time-key.ts";
import { uploadLifetimeMs } from "../../domain/files/uploads/decide.ts";
import { uploadPartTable, uploadsOfUserSet, uploadTable, type UploadRecord } from "../../domain/files/uploads/state.ts";
import { entryToWire, unreadableToWire } from "../../domain/files/entries/entry-message.ts";
import { pageLimit, requestInteger } from "../../domain/kernel/request.ts";
import { tableRange } from "../table-range.ts";
import { absent, formerPath, principalOf, readEntry } from "./entry-queries.ts";

/** Live nodes among these, best first, with their addresses. */
export type RankPlaces = (tables: TableReader, nodeIds: readonly number[]) => readonly PlainOf<ChunkPlace>[];

/** Where a version's bytes are. */
export function getFileLayout(
  tables: TableReader,
  request: GetFileLayoutRequest,
  options: { readonly index: bigint; readonly rankPlaces: RankPlaces },
): GetFileLayoutResponse {
  const { entryId, entry } = readEntry(tables, request);
  if (entry.kind !== entryKind.file) throw absent("The file");
  const wanted = requestInteger(request.versionId, "version_id");
  const versionId = wanted === 0 ? entry.versionId : wanted;
  const version = readVersion(tables, versionId);
  if (version === undefined || version.entryId !== entryId) throw absent("The version");
  if (version.offsetBytes !== undefined && !request.readsExtents)
    throw new HoldfastError(
      "unavailable",
      "This gateway is too old to read the file. The file is safe; upgrade the gateway.",
    );
  return create(GetFileLayoutResponseSchema, {
    entry: entryToWire(tables, entryId, entry),
    chunks: extentsOf(tables, version).map((extent) => extentLayout(tables, extent, options.rankPlaces)),
    inlineContent: version.inlineContent,
    inlineSha256: version.chunkIds.length === 0 ? version.sha256 : new Uint8Array(),
    index: options.index,
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
    modifiedAtMs: BigInt(modificationTimeOf(version)),
    versionId: BigInt(versionId),
  });
}

/** The extents that the next compaction should copy. */
export function listSparsePacks(
  tables: TableReader,
  request: ListSparsePacksRequest,
  {
    rankPlaces,
    planInPlace,
  }: { readonly rankPlaces: RankPlaces; readonly planInPlace: (skippedPackIds: readonly number[]) => InPlacePlan },
): ListSparsePacksResponse {
  const { packId, isLowOnSpace } = planInPlace(request.skippedPackIds.map(Number));
  const isInPlace = request.canUseReserve && packId !== undefined;
  const planned = isInPlace
    ? heldExtentsOf(tables, packId).distinct
    : planCompaction(tables, requestInteger(request.afterChunkId, "after_chunk_id"));
  return create(ListSparsePacksResponseSchema, {
    extents: planned.map((held) => heldLayout(tables, held, rankPlaces)),
    isInPlace,
    isLowOnSpace,
  });
}

/** One call looks at so many damaged chunks. */
const damagedChunksMax = 500;

/** The extents of the next pack that has only damaged replicas, with the nodes of these as their places. */
export async function findDamagedPack(
  store: KeyValueStore,
  request: FindDamagedPackRequest,
  rankPlaces: RankPlaces,
): Promise<FindDamagedPackResponse> {
  const tables = readerOf(store);
  const firstChunkId = requestInteger(request.afterChunkId, "after_chunk_id") + 1;
  const range = { prefix: [firstChunkId], through: [Number.MAX_SAFE_INTEGER], limit: damagedChunksMax } as const;
  const answer = create(FindDamagedPackResponseSchema);
  for await (const [[chunkId]] of tableRange(store, corruptTable, range)) {
    answer.nextAfterChunkId = BigInt(chunkId);
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined || !isDamagedPack(tables, chunkId, row)) continue;
    const inQuarantine: RankPlaces = () => rankPlaces(tables, row.corruptNodeIds);
    answer.extents = heldExtentsOf(tables, chunkId).distinct.map((held) => heldLayout(tables, held, inQuarantine));
    break;
  }
  return answer;
}

function heldLayout(
  tables: TableReader,
  { oldestVersionId, ...extent }: HeldExtent,
  rankPlaces: RankPlaces,
): ChunkLayout {
  const wantsIndex = hasLevel(tables, featureLevels.integrity);
  return { ...extentLayout(tables, extent, rankPlaces), oldestVersionId: BigInt(wantsIndex ? oldestVersionId : 0) };
}

function extentLayout(tables: TableReader, { chunkId, chunk, ...extent }: Extent, rankPlaces: RankPlaces): ChunkLayout {
  const places = rankPlaces(tables, chunk.confirmedNodeIds).map((place) => create(ChunkPlaceSchema, place));
  const unreadable = unreadableToWire[chunkAvailability(tables, chunkId, chunk)];
  return create(ChunkLayoutSchema, {
    ...extent,
    chunkId: BigInt(chunkId),
    generation: chunk.generation,
    places,
    unreadable,
  });
}

/** An upload in progress with its durable parts. */
export function getUpload(
  tables: TableReader,
  request: GetUploadRequest,
  options: { readonly index: bigint; readonly nowMs: number; readonly rankPlaces: RankPlaces },
): GetUploadResponse {
  const { uploadId } = request;
  const upload = /^[0-9a-f]{32}$/.test(uploadId) ? tables.get(uploadTable, [uploadId]) : undefined;
  if (upload === undefined || !isVisible(tables, upload, request, options.nowMs)) throw absent("The upload");
  const parts: StoredPart[] = [];
  const chunkIds: number[] = [];
  for (let part = 0; part < upload.partLimit; part++) {
    const stored = tables.get(uploadPartTable, [uploadId, part]);
    if (stored === undefined) continue;
    parts.push(create(StoredPartSchema, { part, lengthBytes: stored.lengthBytes, sha256: stored.sha256 }));
    if (request.withLayout === true) chunkIds.push(...stored.chunkIds);
  }
  const layout = create(GetFileLayoutResponseSchema, {
    chunks: chunkIds.map((chunkId) => extentLayout(tables, wholeChunk(tables, chunkId), options.rankPlaces)),
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
  });
  return create(GetUploadResponseSchema, {
    parentId: BigInt(upload.parentId),
    name: upload.name,
    sizeBytes: BigInt(upload.sizeBytes),
    partSizeBytes: upload.partSizeBytes,
    parts,
    expiresAtMs: BigInt(upload.expiresAtMs),
    index: options.index,
    layout: request.withLayout === true ? layout : undefined,
  });
}

/** A page of an account's unfinished uploads. */
export function listUploads(tables: TableReader, request: ListUploadsRequest, nowMs: number): ListUploadsResponse {
  const limit = pageLimit(request.limit, { whenZero: 200, max: 1000 });
  const set = uploadsOfUserSet(requestInteger(request.userId, "user_id"));
  const keys = orderedPageAfter(tables, set, { key: request.cursor, limit });
  const topId = requestInteger(request.withinFolderId, "within_folder_id");
  const topPath = topId === 0 ? "/" : formerPath(tables, topId);
  const uploads = keys.flatMap((key) => {
    const uploadId = toHex(restOfTimeKey(key));
    const upload = tables.get(uploadTable, [uploadId]);
    if (upload === undefined || !isVisible(tables, upload, request, nowMs)) return [];
    const path = formerPath(tables, upload.parentId);
    const folderPath = topPath === "/" ? path : path.slice(topPath.length) || "/";
    return [{ ...upload, uploadId, folderPath, startedAtMs: upload.expiresAtMs - uploadLifetimeMs }];
  });
  return messageOf(ListUploadsResponseSchema, { uploads, cursor: keys.length === limit ? keys.at(-1) : undefined });
}

function isVisible(
  tables: TableReader,
  upload: UploadRecord,
  request: GetUploadRequest | ListUploadsRequest,
  nowMs: number,
): boolean {
  const isOwn = mayUseOwn(requestInteger(request.userId, "user_id"), "read", upload.ownerId);
  if (!isOwn || upload.expiresAtMs <= nowMs) return false;
  return request.withinFolderId === 0n || findEntry(tables, upload.parentId, principalOf(request), "add").ok;
}
