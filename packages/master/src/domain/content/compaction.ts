import { equalBytes, must, ok, refused } from "@holdfast/base";
import { changeChunk } from "../chunks/copies.ts";
import { decideChunksWritten } from "../chunks/decide.ts";
import { chunkTable } from "../chunks/tables.ts";
import type { CommandOf } from "../commands.ts";
import type { DecideContext, DecideResult } from "../decision.ts";
import type { EventOf } from "../events.ts";
import type { EvolveContext } from "../evolve-context.ts";
import { standingsIn } from "../fleet/standing.ts";
import { invalid } from "../namespace/lookup.ts";
import { type VersionRecord } from "../namespace/state.ts";
import { readVersion, writeVersion } from "../namespace/versions.ts";
import { orderedPageAfter } from "../ordered-index.ts";
import { clusterTable, nextIds, noteId } from "../state.ts";
import type { TableReader, Tables } from "../tables.ts";
import { idAtEnd, idKey } from "../time-key.ts";
import { extentsOf, type Extent } from "./content.ts";
import { deadBytesOf, holdersOf, holdForVersion, releaseForVersions } from "./holders.ts";
import { compactedTable, sparsePacksSet } from "./state.ts";

/** Limits of one compaction. A single pack is taken even if it has more holders. */
const packsMax = 64;
const holdersMax = 256;

/** The held extents of the next sparse packs, each once, as many packs as fit into one chunk. */
export function planCompaction(tables: TableReader, afterChunkId: number): readonly Extent[] {
  const planned: Extent[] = [];
  let leftBytes = tables.get(clusterTable, [])?.chunkSizeBytes ?? 0;
  let leftHolders = holdersMax;
  for (const key of orderedPageAfter(tables, sparsePacksSet, { key: idKey(afterChunkId), limit: packsMax })) {
    const { distinct, holderCount } = heldExtentsOf(tables, idAtEnd(key));
    leftHolders -= holderCount;
    leftBytes -= distinct.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
    if (planned.length > 0 && (leftBytes < 0 || leftHolders < 0)) break;
    planned.push(...distinct);
  }
  return planned;
}

/** The extents of a pack that versions hold, each once, and the number of these versions. */
export function heldExtentsOf(
  tables: TableReader,
  packId: number,
): { readonly distinct: readonly Extent[]; readonly holderCount: number } {
  const held = holdersOf(tables, packId).flatMap((id) => extentsOf(tables, versionOf(tables, id)));
  const distinct = [...new Map(held.map((extent) => [extent.offsetBytes, extent])).values()];
  return { distinct, holderCount: held.length };
}

/** Goes by the holders of this moment: files may have been copied or deleted while the bytes were on their way. */
export function decideCompactPacks(
  tables: TableReader,
  { pack, extents: copied }: CommandOf<"compactPacks">,
  context: DecideContext,
): DecideResult {
  const sourceIds = new Set(copied.map(({ sourceChunkId }) => sourceChunkId));
  if (pack === undefined || sourceIds.size > packsMax)
    return invalid(`Compaction makes one pack of at most ${packsMax}`);
  const placed = decideChunksWritten(tables, [pack], context);
  if (!placed.ok) return placed;
  const extents = [];
  for (const sourceId of sourceIds) {
    const source = tables.get(chunkTable, [sourceId]);
    if (source === undefined || deadBytesOf(source) === 0) continue;
    if (copyCount(tables, pack) < copyCount(tables, source))
      return refused({ kind: "precondition", message: "The new pack has fewer copies than a former one." });
    for (const versionId of holdersOf(tables, sourceId)) {
      const { offsetBytes, sizeBytes, sha256 } = versionOf(tables, versionId);
      const copy = copied.find((one) => one.sourceChunkId === sourceId && one.sourceOffsetBytes === offsetBytes);
      if (copy === undefined) continue;
      if (!equalBytes(copy.sha256, sha256) || copy.offsetBytes + sizeBytes > pack.lengthBytes)
        return refused({ kind: "checksumMismatch", message: `The new pack lacks the bytes of version ${versionId}.` });
      extents.push({ versionId, offsetBytes: copy.offsetBytes });
    }
  }
  if (extents.length === 0)
    return refused({ kind: "precondition", message: "These packs need no compaction any more." });
  const [compactionId = 0] = nextIds(tables, "version");
  return ok({
    events: [...placed.value, { kind: "extentsMoved", chunkId: pack.chunkId, extents, compactionId }],
    outcome: {},
  });
}

/** Copies that count, up to the wanted number. */
function copyCount(tables: TableReader, chunk: { readonly confirmedNodeIds: readonly number[] }): number {
  const counted = new Set(chunk.confirmedNodeIds.filter(standingsIn(tables).counts));
  return Math.min(counted.size, tables.get(clusterTable, [])?.replication ?? 1);
}

/** Points the versions to the new pack. Their ids, and so the tags of their files, stay. */
export function evolveExtentsMoved(
  tables: Tables,
  { chunkId, extents, compactionId }: EventOf<"extentsMoved">,
  context: EvolveContext,
): void {
  for (const { versionId, offsetBytes } of extents) {
    const before = versionOf(tables, versionId);
    const after = { ...before, chunkIds: [chunkId], offsetBytes };
    writeVersion(tables, versionId, after);
    releaseForVersions(tables, [{ ...before, versionId }], context);
    holdForVersion(tables, { ...after, versionId });
  }
  noteId(tables, "version", compactionId);
  tables.set(compactedTable, [compactionId], { chunkId });
  changeChunk(tables, chunkId, { ...must(tables.get(chunkTable, [chunkId]), "the new pack is placed"), compactionId });
}

function versionOf(tables: TableReader, versionId: number): VersionRecord {
  return must(readVersion(tables, versionId), "the holder of a chunk exists");
}
