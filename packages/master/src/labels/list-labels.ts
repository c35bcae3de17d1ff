import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { LabelledChunkSchema, LabelSchema, type Label, type LabelledChunk } from "@holdfast/proto/machines/v1/machines";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange, type TableRange } from "../application/table-range.ts";
import { findAlive } from "../domain/access/find-entry.ts";
import { usersTable } from "../domain/accounts/state.ts";
import { chunkTable, type ChunkRow } from "../domain/chunks/tables.ts";
import { holdersOf } from "../domain/content/holders.ts";
import { compactedTable } from "../domain/content/state.ts";
import { ownerOf } from "../domain/namespace/heirs.ts";
import { entryTable, versionTable, type VersionRecord } from "../domain/namespace/state.ts";
import { readVersion, versionWithin } from "../domain/namespace/versions.ts";
import { readerOf, type TableReader } from "../domain/tables.ts";

/** After this many versions or chunks, the leader's other work gets a turn. */
const stepRowsMax = 200;

/**
 * Yields, in groups, the labels of files outside the trash whose present version lies in a range of ids, and then those of
 * the compactions in that range.
 */
export async function* listLabels(
  store: KeyValueStore,
  range: { readonly afterId: number; readonly throughId: number },
  pause: () => Promise<void>,
): AsyncGenerator<Label[]> {
  if (range.afterId >= range.throughId) return;
  const tables = readerOf(store);
  const labels: Label[] = [];
  let rowCount = 0;
  const paths: FolderPaths = new Map();
  const ids = { prefix: [range.afterId + 1], through: [range.throughId] } as const;
  for await (const [versionId, version] of versionsIn(store, ids)) {
    const label = version && (await labelOf({ tables, paths }, versionId, version, pause));
    if (label !== undefined) labels.push(label);
    rowCount += 1 + (version?.chunkIds.length ?? 0);
    if (rowCount < stepRowsMax) continue;
    rowCount = 0;
    paths.clear();
    if (labels.length > 0) yield labels.splice(0);
    await pause();
  }
  if (labels.length > 0) yield labels;
  for await (const [[compactionId], { chunkId }] of tableRange(store, compactedTable, ids)) {
    yield movesInto(tables, chunkId, compactionId);
    await pause();
  }
}

/**
 * Yields versions by ascending id, and undefined for an entry without one, which counts as work too. The entries' snapshot
 * is taken first: a version can move from its entry to a row of its own, but never back.
 */
async function* versionsIn(
  store: KeyValueStore,
  ids: TableRange<readonly [number]>,
): AsyncGenerator<readonly [versionId: number, version: VersionRecord | undefined]> {
  await using entries = tableRange(store, entryTable, ids);
  await using rows = tableRange(store, versionTable, ids);
  let entry = (await entries.next()).value;
  let row = (await rows.next()).value;
  while (entry !== undefined || row !== undefined) {
    if (entry !== undefined && (row === undefined || entry[0][0] < row[0][0])) {
      yield [entry[0][0], versionWithin(entry[1])];
      entry = (await entries.next()).value;
    } else if (row !== undefined) {
      yield [row[0][0], row[1]];
      row = (await rows.next()).value;
    }
  }
}

/** Older versions and the trash are included, because a backup has them in a pack that is gone. */
function movesInto(tables: TableReader, chunkId: number, compactionId: number): Label[] {
  const row = tables.get(chunkTable, [chunkId]);
  if (row === undefined) return [];
  return holdersOf(tables, chunkId).map((versionId) =>
    create(LabelSchema, {
      compactionId: BigInt(compactionId),
      versionId: BigInt(versionId),
      chunks: [labelledChunk(chunkId, row)],
      offsetBytes: readVersion(tables, versionId)?.offsetBytes,
    }),
  );
}

function labelledChunk(chunkId: number, { generation, lengthBytes, sha256 }: ChunkRow): LabelledChunk {
  return create(LabelledChunkSchema, { chunkId: BigInt(chunkId), generation, lengthBytes, sha256 });
}

/** The results of `pathOf` during one step, by folder. */
type FolderPaths = Map<number, string[] | undefined>;

/** The names from below the root down to a folder; undefined if it is in the trash or gone. */
function pathOf(tables: TableReader, folderId: number): string[] | undefined {
  const found = findAlive(tables, folderId, { kind: "cluster" }, "read");
  if (!found.ok) return undefined;
  return [folderId, ...found.value.ancestorIds]
    .slice(0, -1)
    .map((id) => must(tables.get(entryTable, [id]), "an ancestor exists").name)
    .reverse();
}

async function labelOf(
  { tables, paths }: { readonly tables: TableReader; readonly paths: FolderPaths },
  versionId: number,
  version: VersionRecord,
  pause: () => Promise<void>,
): Promise<Label | undefined> {
  const { entryId, sha256, inlineContent, crc32 } = version;
  const entry = tables.get(entryTable, [entryId]);
  if (entry?.versionId !== versionId) return undefined;
  const ownerId = ownerOf(tables, entry);
  const owner = tables.get(usersTable, [ownerId]);
  const folders = paths.get(entry.parentId) ?? pathOf(tables, entry.parentId);
  paths.set(entry.parentId, folders);
  if (owner === undefined || folders === undefined) return undefined;
  const chunks = [];
  for (const chunkId of version.chunkIds) {
    const row = tables.get(chunkTable, [chunkId]);
    // The file was deleted during a pause.
    if (row === undefined) return undefined;
    chunks.push(labelledChunk(chunkId, row));
    if (chunks.length % stepRowsMax === 0) await pause();
  }
  return create(LabelSchema, {
    entryId: BigInt(entryId),
    versionId: BigInt(versionId),
    ownerEmail: owner.email,
    isOwnerAdmin: owner.isAdmin,
    isOwnerDisabled: owner.isDisabled,
    folders,
    name: entry.name,
    sizeBytes: BigInt(version.sizeBytes),
    sha256,
    inlineContent,
    modifiedAtMs: BigInt(version.modifiedAtMs || version.createdAtMs),
    crc32,
    offsetBytes: version.offsetBytes,
    chunks,
  });
}
