import { equalBytes, must, ok, packIndexBytes, refused } from "@holdfast/base";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import { decideChunksWritten } from "../../cluster/chunks/decide.ts";
import { chunkTable, deadBytesOf, type ChunkRow } from "../../cluster/chunks/tables.ts";
import { standingsIn } from "../../cluster/nodes/standing.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { invalid } from "../../kernel/refusals.ts";
import { clusterTable, nextIds, noteId } from "../../kernel/state.ts";
import { orderedPageAfter, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { compactedTable, sparsePacksSet, stagedSet } from "../changes/content-tables.ts";
import { changeHolders, holdersOf, holdForVersion, releaseForVersions } from "../changes/holders.ts";
import { isStaged } from "../changes/staging.ts";
import { extentsOf, type Extent } from "../changes/version-content.ts";
import type { VersionRecord } from "../tree/entry-record.ts";
import { readVersion, writeVersion, writeVersionCompactly } from "../tree/versions.ts";

/** Limits of one compaction. A single pack is taken even if it has more holders. */
const packsMax = 64;
const holdersMax = 256;

const noBytes = new Uint8Array(0);

/** An extent with the oldest version that holds it. */
export interface HeldExtent extends Extent {
  readonly oldestVersionId: number;
}

/** The held extents of the next sparse packs, each once, as many packs as fit into one chunk. */
export function planCompaction(tables: TableReader, afterChunkId: number): readonly HeldExtent[] {
  const planned: HeldExtent[] = [];
  let leftBytes = tables.get(clusterTable, [])?.chunkSizeBytes ?? 0;
  let leftHolders = holdersMax;
  for (const key of orderedPageAfter(tables, sparsePacksSet, { key: idKey(afterChunkId), limit: packsMax })) {
    const { distinct, holderCount } = heldExtentsOf(tables, idAtEnd(key));
    leftHolders -= holderCount;
    leftBytes -= distinct.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
    const hasRoom = leftBytes >= packIndexBytes(planned.length + distinct.length) && leftHolders >= 0;
    if (planned.length > 0 && !hasRoom) break;
    planned.push(...distinct);
  }
  return planned;
}

/** The extents of a pack that versions hold, each once, and the number of these versions. */
export function heldExtentsOf(
  tables: TableReader,
  packId: number,
): { readonly distinct: readonly HeldExtent[]; readonly holderCount: number } {
  const holderIds = holdersOf(tables, packId).toSorted((left, right) => left - right);
  const byOffset = new Map<number, HeldExtent>();
  for (const versionId of holderIds)
    for (const extent of extentsOf(tables, versionOf(tables, versionId)))
      if (!byOffset.has(extent.offsetBytes))
        byOffset.set(extent.offsetBytes, { ...extent, oldestVersionId: versionId });
  return { distinct: [...byOffset.values()], holderCount: holderIds.length };
}

/** Whether a chunk is a pack that can only be read from quarantine. Its intact files are moved as in a compaction. */
export function isDamagedPack(tables: TableReader, chunkId: number, row: ChunkRow): boolean {
  const isPack = row.packedBytes !== undefined;
  return isPack && row.corruptNodeIds.length > 0 && chunkAvailability(tables, chunkId, row) === "lost";
}

/** Goes by the holders of this moment: files may have been copied or deleted while the bytes were on their way. */
export function decideCompactPacks(
  tables: TableReader,
  { pack, extents: copied, indexBytes }: CommandOf<"compactPacks">,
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
    if (source === undefined || (deadBytesOf(source) === 0 && !isDamagedPack(tables, sourceId, source))) continue;
    if (replicaCount(tables, pack) < replicaCount(tables, source))
      return refused({ kind: "precondition", message: "The new pack has fewer replicas than a former one." });
    for (const versionId of holdersOf(tables, sourceId)) {
      const { offsetBytes, sizeBytes, sha256 } = versionOf(tables, versionId);
      const replica = copied.find((one) => one.sourceChunkId === sourceId && one.sourceOffsetBytes === offsetBytes);
      if (replica === undefined) continue;
      if (!equalBytes(replica.sha256, sha256) || replica.offsetBytes + sizeBytes > pack.lengthBytes)
        return refused({ kind: "checksumMismatch", message: `The new pack lacks the bytes of version ${versionId}.` });
      extents.push({ versionId, offsetBytes: replica.offsetBytes });
    }
  }
  if (extents.length === 0)
    return refused({ kind: "precondition", message: "These packs need no compaction any more." });
  const [compactionId = 0] = nextIds(tables, "version");
  const moved = { kind: "extentsMoved", chunkId: pack.chunkId, extents, compactionId } as const;
  return ok({ events: [...placed.value, indexBytes > 0 ? { ...moved, indexBytes } : moved], outcome: {} });
}

/** Replicas that count, up to the wanted number. */
function replicaCount(tables: TableReader, chunk: { readonly confirmedNodeIds: readonly number[] }): number {
  const counted = new Set(chunk.confirmedNodeIds.filter(standingsIn(tables).counts));
  return Math.min(counted.size, tables.get(clusterTable, [])?.replication ?? 1);
}

/** Points the versions to the new pack. Their ids, and so the ETags of their files, stay. */
export function evolveExtentsMoved(
  tables: Tables,
  { chunkId, extents, compactionId, indexBytes = 0 }: EventOf<"extentsMoved">,
  context: EvolveContext,
): void {
  for (const { versionId, offsetBytes } of extents) {
    const before = versionOf(tables, versionId);
    const after = { ...before, chunkIds: [chunkId], offsetBytes, inlineContent: noBytes };
    if (isStaged(before)) {
      orderedRemove(tables, stagedSet, idKey(versionId));
      writeVersionCompactly(tables, versionId, after);
    } else writeVersion(tables, versionId, after);
    releaseForVersions(tables, [{ ...before, versionId }], context);
    holdForVersion(tables, { ...after, versionId });
  }
  if (compactionId === 0) return;
  noteId(tables, "version", compactionId);
  tables.set(compactedTable, [compactionId], { chunkId });
  const row = must(tables.get(chunkTable, [chunkId]), "the new pack is placed");
  // The index counts as held. As dead bytes it would make a full node compact the pack again and again.
  changeHolders(tables, chunkId, row, { compactionId, packedBytes: (row.packedBytes ?? 0) + indexBytes });
}

function versionOf(tables: TableReader, versionId: number): VersionRecord {
  return must(readVersion(tables, versionId), "the holder of a chunk exists");
}
