import { idPart, textPart, uint32Part, uint8Part } from "../../store/key-codec.ts";
import { blob, later, listOf, optionalIds, optionalUint, record, text, uint } from "../../store/value-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";

/**
 * A committed chunk. `placedNodeIds` lists the nodes that should have a replica. `confirmedNodeIds` lists the nodes
 * with a confirmed replica, and each such replica counts unless its node is down. A chunk is garbage if no upload or
 * file needs it. The row of a garbage chunk is removed once all the replicas have been trimmed.
 */
export interface ChunkRow {
  readonly generation: number;
  readonly lengthBytes: number;
  readonly sha256: Uint8Array;
  /** In ascending order. */
  readonly placedNodeIds: readonly number[];
  /** In ascending order. */
  readonly confirmedNodeIds: readonly number[];
  /** The nodes whose replica is damaged and has not been replaced yet, in ascending order. */
  readonly corruptNodeIds: readonly number[];
  /** The upload that needs the chunk; empty if there is none. */
  readonly holderUploadId: string;
  /** The file that `holderVersionId` belongs to. */
  readonly holderEntryId: number;
  /**
   * The id of one file version that needs the chunk, or 0 if no version does. Use `holdersOf` to list all such
   * versions.
   */
  readonly holderVersionId: number;
  readonly crc32?: number | undefined;
  /**
   * Set only for packs: the total size of the file versions that need the pack, plus the size of the pack's index, if
   * any.
   */
  readonly packedBytes?: number | undefined;
  /** Only for a pack that was made by compaction: its key in `compactedTable`. */
  readonly compactionId?: number | undefined;
  /** Additional versions that need the chunk. The list is undefined rather than empty. */
  readonly moreHolderIds?: readonly number[] | undefined;
}

/** Whether an upload or file needs the chunk. Otherwise it is garbage. */
export function isHeld(row: ChunkRow): boolean {
  return row.holderUploadId !== "" || row.holderVersionId !== 0;
}

/** Chunks by id. */
export const chunkTable = defineTable({
  name: "chunk",
  tag: 0x20,
  keyParts: [idPart],
  value: record<ChunkRow>({
    generation: uint,
    lengthBytes: uint,
    sha256: blob,
    placedNodeIds: listOf(uint),
    confirmedNodeIds: listOf(uint),
    corruptNodeIds: listOf(uint),
    holderUploadId: text,
    holderEntryId: uint,
    holderVersionId: uint,
    crc32: later(optionalUint),
    packedBytes: later(optionalUint),
    compactionId: later(optionalUint),
    moreHolderIds: later(optionalIds),
  }),
});

/** A chunk id that has been issued to a gateway but has not been committed yet. */
export interface GrantedRow {
  readonly grantId: number;
  readonly nodeIds: readonly number[];
  /** The leader time after which the chunk can no longer be committed. */
  readonly expiresAtMs: number;
}

/** Granted chunks that have not been committed yet, by id. */
export const grantedTable = defineTable({
  name: "granted",
  tag: 0x21,
  keyParts: [idPart],
  value: record<GrantedRow>({ grantId: uint, nodeIds: listOf(uint), expiresAtMs: uint }),
});

/** Granted chunks by expiry time: [expiresAtMs, chunk id]. */
export const grantExpiryTable = defineTable({
  name: "grantExpiry",
  tag: 0x22,
  keyParts: [idPart, idPart],
  value: record<object>({}),
});

/**
 * A copy set counts the chunks whose confirmed replicas are on exactly the same nodes. The key lists the node ids in
 * ascending order, such as "1,2,3", and is empty for chunks with no confirmed replica. The health of the whole cluster
 * can be computed from these few rows and the nodes' states, regardless of the number of chunks.
 */
export interface CopySetRow {
  /** All chunks with this set, including garbage. */
  readonly chunkCount: number;
  /** Chunks that an upload or a file needs. */
  readonly heldCount: number;
  /** The total size of the needed chunks, counting each chunk once. */
  readonly heldBytes: number;
}

/** Copy sets by key. */
export const copySetTable = defineTable({
  name: "copySet",
  tag: 0x23,
  keyParts: [textPart],
  value: record<CopySetRow>({ chunkCount: uint, heldCount: uint, heldBytes: uint }),
});

/** The chunk properties that are needed to list a copy set. */
export interface CopySetChunkRow {
  readonly generation: number;
  readonly lengthBytes: number;
}

/**
 * Chunks of a copy set by inventory bucket: [set, chunk id mod 256, chunk id]. A node's chunks are those of all its
 * copy sets.
 */
export const copySetChunkTable = defineTable({
  name: "copySetChunk",
  tag: 0x24,
  keyParts: [textPart, uint8Part, idPart],
  value: record<CopySetChunkRow>({ generation: uint, lengthBytes: uint }),
});

/** The expected content of an inventory bucket. */
export interface NodeBucketRow {
  /** See docs/reference/formats/chunk-file.md, "Digest of the inventory". */
  readonly digest: number;
  readonly chunkCount: number;
}

/** Expected inventories: [node, bucket]. Empty buckets have no row. */
export const nodeBucketTable = defineTable({
  name: "nodeBucket",
  tag: 0x25,
  keyParts: [uint32Part, uint8Part],
  value: record<NodeBucketRow>({ digest: uint, chunkCount: uint }),
});

/** A command to delete a replica. The replica stops counting as soon as the command is committed. */
export interface TrimRow {
  readonly generation: number;
  readonly term: number;
  readonly reason: string;
  readonly orderedAtMs: number;
}

/** Trim commands that have not been carried out yet; key: node id, chunk id. */
export const trimTable = defineTable({
  name: "trim",
  tag: 0x26,
  keyParts: [uint32Part, idPart],
  value: record<TrimRow>({ generation: uint, term: uint, reason: text, orderedAtMs: uint }),
});

/** Whether a node has been told to delete its replica of a chunk and has not confirmed that yet. */
export function isTrimPending(tables: TableReader, nodeId: number, chunkId: number): boolean {
  return tables.get(trimTable, [nodeId, chunkId]) !== undefined;
}

/** Garbage chunks whose replicas have no trim commands yet. */
export const garbageTable = defineTable({
  name: "garbage",
  tag: 0x27,
  keyParts: [idPart],
  value: record<{ readonly reason: string; readonly sinceMs: number }>({ reason: text, sinceMs: uint }),
});

/** Needed chunks with a damaged replica that has not been replaced yet. */
export const corruptTable = defineTable({
  name: "corrupt",
  tag: 0x28,
  keyParts: [idPart],
  value: record<object>({}),
});

/**
 * A replica that is being moved for balancing. Once the target node has its replica, a replica on another node is
 * removed.
 */
export interface MoveRow {
  readonly targetNodeId: number;
  /** Leader time at which the move began. */
  readonly sinceMs: number;
}

/**
 * The balancing moves in progress, keyed by chunk. A move begins when the chunk is assigned to an additional node, and
 * ends when one of the chunk's replicas is trimmed or lost. Moves are recorded in the log, so a new leader can continue
 * them.
 */
export const moveTable = defineTable({
  name: "move",
  tag: 0x29,
  keyParts: [idPart],
  value: record<MoveRow>({ targetNodeId: uint, sinceMs: uint }),
});

/** Counter of the rows of `corruptTable`. */
export const corruptCounter = "chunks:corrupt";

/** Number of buckets of an inventory. */
export const inventoryBucketCount = 256;

/** The key of a copy set. `nodeIds` must be in ascending order. */
export function copySetKey(nodeIds: readonly number[]): string {
  return nodeIds.join(",");
}

/** The node ids in a copy set's key. */
export function parseCopySetKey(key: string): readonly number[] {
  return key === "" ? [] : key.split(",").map(Number);
}

/**
 * Returns the number of unused bytes in a pack that is still needed, or 0 for any other chunk. Bytes are unused if no
 * file version needs them any more. The result is an underestimate if files in the pack have been copied, because each
 * copy adds to the count of used bytes.
 */
export function deadBytesOf(row: ChunkRow): number {
  return isHeld(row) && row.packedBytes !== undefined ? Math.max(0, row.lengthBytes - row.packedBytes) : 0;
}
