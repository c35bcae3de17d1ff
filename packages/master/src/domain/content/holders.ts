import { must } from "@holdfast/base";
import { changeChunk } from "../chunks/copies.ts";
import { chunkTable, garbageTable, isHeld, type ChunkRow } from "../chunks/tables.ts";
import type { EvolveContext } from "../evolve-context.ts";
import { orderedInsert, orderedPage, orderedRemove } from "../ordered-index.ts";
import type { TableReader, Tables } from "../tables.ts";
import { idAtEnd, idKey } from "../time-key.ts";
import type { VersionContent } from "./content.ts";
import { compactedTable, furtherHoldersSet, sparsePacksSet } from "./state.ts";
import { readVersion } from "../namespace/versions.ts";

/** A version and chunks that it needs. */
export interface Holding extends Pick<VersionContent, "chunkIds" | "offsetBytes" | "sizeBytes"> {
  readonly versionId: number;
}

const noHolder = { holderUploadId: "", holderEntryId: 0, holderVersionId: 0 } as const;

/** The ids of the versions that hold a chunk, at most `limit`. */
export function holdersOf(tables: TableReader, chunkId: number, limit = Infinity): readonly number[] {
  const first = tables.get(chunkTable, [chunkId])?.holderVersionId ?? 0;
  if (first === 0) return [];
  return [first, ...orderedPage(tables, furtherHoldersSet(chunkId), { offset: 0, limit: limit - 1 }).map(idAtEnd)];
}

/** Adds a version to the holders of its chunks. It takes them over from an upload. */
export function holdForVersion(tables: Tables, holding: Holding & { readonly entryId: number }): void {
  const { entryId, versionId } = holding;
  for (const chunkId of holding.chunkIds) {
    const row = must(tables.get(chunkTable, [chunkId]), "a chunk is placed before it is held");
    const isFirst = row.holderVersionId === 0;
    if (!isFirst) orderedInsert(tables, furtherHoldersSet(chunkId), idKey(versionId));
    const holder = isFirst ? { holderUploadId: "", holderEntryId: entryId, holderVersionId: versionId } : {};
    changeHolders(tables, chunkId, row, { ...holder, packedBytes: packedBytesAfter(row, holding, 1) });
    if (isFirst) tables.delete(garbageTable, [chunkId]);
  }
}

/** Removes versions from the holders of their chunks. A chunk that loses its last holder becomes garbage. */
export function releaseForVersions(tables: Tables, holdings: readonly Holding[], { atMs }: EvolveContext): void {
  for (const holding of holdings)
    for (const chunkId of holding.chunkIds) {
      const row = tables.get(chunkTable, [chunkId]);
      if (row === undefined || row.holderVersionId === 0) continue;
      const holder = removeHolder(tables, { chunkId, row }, holding.versionId);
      changeHolders(tables, chunkId, row, { ...holder, packedBytes: packedBytesAfter(row, holding, -1) });
      if (holder !== noHolder) continue;
      tables.set(garbageTable, [chunkId], { reason: "purged", sinceMs: atMs });
      if (row.compactionId !== undefined) tables.delete(compactedTable, [row.compactionId]);
    }
}

/** Returns the change of the row: if the version stood there, one of the further holders takes its place. */
function removeHolder(
  tables: Tables,
  { chunkId, row }: { readonly chunkId: number; readonly row: ChunkRow },
  versionId: number,
): Partial<ChunkRow> {
  const further = furtherHoldersSet(chunkId);
  if (row.holderVersionId !== versionId) {
    orderedRemove(tables, further, idKey(versionId));
    return {};
  }
  const [next] = orderedPage(tables, further, { offset: 0, limit: 1 });
  if (next === undefined) return noHolder;
  orderedRemove(tables, further, next);
  const holderVersionId = idAtEnd(next);
  return { holderVersionId, holderEntryId: readVersion(tables, holderVersionId)?.entryId ?? 0 };
}

function packedBytesAfter(row: ChunkRow, holding: Holding, sign: 1 | -1): number | undefined {
  return holding.offsetBytes === undefined ? row.packedBytes : (row.packedBytes ?? 0) + sign * holding.sizeBytes;
}

function changeHolders(tables: Tables, chunkId: number, before: ChunkRow, change: Partial<ChunkRow>): void {
  const after = { ...before, ...change };
  changeChunk(tables, chunkId, after);
  if (isSparse(before) === isSparse(after)) return;
  (isSparse(after) ? orderedInsert : orderedRemove)(tables, sparsePacksSet, idKey(chunkId));
}

/** Whether the chunk is a pack of which something, but less than half, is held. */
export function isSparse(row: ChunkRow): boolean {
  return isHeld(row) && row.packedBytes !== undefined && 2 * row.packedBytes < row.lengthBytes;
}

/** Makes an upload the only holder of chunks that were just placed. */
export function holdForUpload(
  tables: Tables,
  { uploadId, chunkIds }: { readonly uploadId: string; readonly chunkIds: readonly number[] },
): void {
  for (const chunkId of chunkIds) {
    const row = must(tables.get(chunkTable, [chunkId]), "a chunk is placed before it is held");
    changeChunk(tables, chunkId, { ...row, ...noHolder, holderUploadId: uploadId });
    tables.delete(garbageTable, [chunkId]);
  }
}

/** Turns an upload's chunks into garbage, except those that a version has taken over. */
export function releaseForUpload(tables: Tables, chunkIds: readonly number[], { atMs }: EvolveContext): void {
  for (const chunkId of chunkIds) {
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined || row.holderUploadId === "") continue;
    changeChunk(tables, chunkId, { ...row, ...noHolder });
    tables.set(garbageTable, [chunkId], { reason: "upload-ended", sinceMs: atMs });
  }
}
