import { create } from "@bufbuild/protobuf";
import { holdersOf } from "@holdfast/domain/changes";
import {
  copySetChunkTable,
  failuresLeft,
  failuresWanted,
  holdsFileData,
  readStandings,
} from "@holdfast/domain/cluster";
import { replicationOf, userName } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { entryTable, ownerOf, readVersion } from "@holdfast/domain/tree";
import {
  FileAtRiskSchema,
  ListFilesAtRiskResponseSchema,
  type FileAtRisk,
  type ListFilesAtRiskResponse,
} from "@holdfast/proto/fleet/v1/fleet";
import { tableRange } from "../../indexes/table-range.ts";
import { pathOf } from "./files-at-risk.ts";
import type { FleetRead } from "./fleet-read.ts";

const filesMax = 100;
/** The maximum number of chunks to read. This limits the cost, because a few large files may have many chunks. */
const chunksMax = 2000;

/**
 * Lists the files that survive fewer failures than their class promises, starting with the least protected. In a healthy
 * cluster it reads no chunk rows.
 */
export async function listFilesAtRisk(read: FleetRead): Promise<ListFilesAtRiskResponse> {
  const { tables, store, copySets, signal } = read;
  const replication = replicationOf(tables);
  const { counts } = readStandings(tables);
  const sets = (await copySets.sets())
    .filter((set) => set.heldCount > 0 && holdsFileData(set))
    .filter((set) => failuresLeft(set, counts) < failuresWanted(set, replication))
    .map((set) => ({ key: set.key, replicaCount: failuresLeft(set, counts) + 1, isStriped: set.stripe !== undefined }))
    .toSorted((left, right) => left.replicaCount - right.replicaCount);
  const files: FileAtRisk[] = [];
  const seenVersionIds = new Set<number>();
  let chunkCount = 0;
  for (const { key, ...protection } of sets)
    for await (const [[, , chunkId]] of tableRange(store, copySetChunkTable, { prefix: [key], limit: chunksMax + 1 })) {
      signal.throwIfAborted();
      chunkCount += 1;
      if (chunkCount > chunksMax) return create(ListFilesAtRiskResponseSchema, { files, hasMore: true });
      for (const versionId of holdersOf(tables, chunkId, filesMax + 1)) {
        if (seenVersionIds.has(versionId)) continue;
        if (seenVersionIds.size === filesMax) return create(ListFilesAtRiskResponseSchema, { files, hasMore: true });
        seenVersionIds.add(versionId);
        files.push(...describe(tables, { versionId, chunkId, ...protection }));
      }
    }
  return create(ListFilesAtRiskResponseSchema, { files });
}

/** Describes a version, or returns an empty list if the version or its file has been deleted. */
function describe(
  tables: TableReader,
  {
    versionId,
    chunkId,
    ...protection
  }: { versionId: number; chunkId: number; replicaCount: number; isStriped: boolean },
): readonly FileAtRisk[] {
  const version = readVersion(tables, versionId);
  if (version === undefined) return [];
  const entry = tables.get(entryTable, [version.entryId]);
  const path = pathOf(tables, version.entryId);
  if (entry === undefined || path === undefined) return [];
  return [
    create(FileAtRiskSchema, {
      versionId: BigInt(versionId),
      path,
      ownerEmail: userName(tables, ownerOf(tables, entry)),
      sizeBytes: BigInt(version.sizeBytes),
      isCurrent: entry.versionId === versionId,
      chunkId: BigInt(chunkId),
      ...protection,
    }),
  ];
}
