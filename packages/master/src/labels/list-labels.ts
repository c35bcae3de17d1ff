import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { LabelSchema, type Label } from "@holdfast/proto/machines/v1/machines";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../application/table-range.ts";
import { usersTable } from "../domain/accounts/state.ts";
import { chunkTable } from "../domain/chunks/tables.ts";
import { ownerOf } from "../domain/namespace/heirs.ts";
import { findAlive } from "../domain/namespace/lookup.ts";
import { entryTable, versionTable, type VersionRecord } from "../domain/namespace/state.ts";
import { readerOf, type TableReader } from "../domain/tables.ts";

/** After this many versions or chunks, the leader's other work gets a turn. */
const stepRowsMax = 200;

/** Yields, in groups, the labels of files outside the trash whose present version lies in a range of ids. */
export async function* listLabels(
  store: KeyValueStore,
  range: { readonly afterId: number; readonly throughId: number },
  pause: () => Promise<void>,
): AsyncGenerator<Label[]> {
  if (range.afterId >= range.throughId) return;
  const tables = readerOf(store);
  const labels: Label[] = [];
  let rowCount = 0;
  for await (const [[versionId], version] of tableRange(store, versionTable, {
    prefix: [range.afterId + 1],
    through: [range.throughId],
  })) {
    const label = await labelOf(tables, versionId, version, pause);
    if (label !== undefined) labels.push(label);
    rowCount += 1 + version.chunkIds.length;
    if (rowCount < stepRowsMax) continue;
    rowCount = 0;
    if (labels.length > 0) yield labels.splice(0);
    await pause();
  }
  if (labels.length > 0) yield labels;
}

async function labelOf(
  tables: TableReader,
  versionId: number,
  version: VersionRecord,
  pause: () => Promise<void>,
): Promise<Label | undefined> {
  const { entryId, sha256, inlineContent, crc32 } = version;
  const entry = tables.get(entryTable, [entryId]);
  if (entry?.versionId !== versionId) return undefined;
  const ownerId = ownerOf(tables, entry);
  const owner = tables.get(usersTable, [ownerId]);
  const found = findAlive(tables, entryId, ownerId);
  if (owner === undefined || !found.ok) return undefined;
  const folders = found.value.ancestorIds
    .slice(0, -1)
    .map((id) => must(tables.get(entryTable, [id]), "an ancestor exists").name)
    .reverse();
  const chunks = [];
  for (const chunkId of version.chunkIds) {
    const row = tables.get(chunkTable, [chunkId]);
    // The file was deleted during a pause.
    if (row === undefined) return undefined;
    chunks.push({
      chunkId: BigInt(chunkId),
      generation: row.generation,
      lengthBytes: row.lengthBytes,
      sha256: row.sha256,
    });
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
