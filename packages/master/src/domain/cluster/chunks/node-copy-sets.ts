import { sumOf } from "@holdfast/base";
import {
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { copySetTable, parseCopySetKey } from "./tables.ts";

/** A copy set of a node. */
export interface NodeCopySet {
  readonly key: string;
  /** In ascending order, including the node itself. */
  readonly nodeIds: readonly number[];
  /** Number of needed chunks. */
  readonly heldCount: number;
}

/**
 * Returns the copy sets that contain a node. The rows are read individually rather than with a range scan, so that
 * decisions see changes that have not been applied yet.
 */
export function copySetsOfNode(tables: TableReader, nodeId: number): readonly NodeCopySet[] {
  return orderedPage(tables, copySetKeysOf(nodeId), { offset: 0, limit: Infinity }).map((bytes) => {
    const key = String.fromCharCode(...bytes);
    return { key, nodeIds: parseCopySetKey(key), heldCount: tables.get(copySetTable, [key])?.heldCount ?? 0 };
  });
}

/** Number of needed chunks with a confirmed replica on the node. */
export function countHeldReplicas(tables: TableReader, nodeId: number): number {
  return sumOf(copySetsOfNode(tables, nodeId), (set) => set.heldCount);
}

/** Records a new copy set. Called by `changeChunk`. */
export function noteCopySet(tables: Tables, key: string): void {
  for (const nodeId of parseCopySetKey(key)) orderedInsert(tables, copySetKeysOf(nodeId), bytesOf(key));
}

/** Removes an empty copy set. Called by `changeChunk`. */
export function forgetCopySet(tables: Tables, key: string): void {
  for (const nodeId of parseCopySetKey(key)) orderedRemove(tables, copySetKeysOf(nodeId), bytesOf(key));
}

function copySetKeysOf(nodeId: number): OrderedSet {
  return { family: orderedFamily.copySetsOfNode, group: nodeId };
}

/** Keys consist of digits and commas, so each character is one byte. */
function bytesOf(key: string): Uint8Array {
  return Uint8Array.from(key, (character) => character.charCodeAt(0));
}
