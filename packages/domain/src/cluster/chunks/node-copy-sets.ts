import { sumOf } from "@holdfast/base";
import {
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { parseCopySetKey, type CopySet } from "./copy-set.ts";
import { copySetTable } from "./tables.ts";

/** A copy set that contains a given node. */
export interface NodeCopySet extends CopySet {
  readonly key: string;
  /** The number of chunks in the set that are still needed. */
  readonly heldCount: number;
}

/**
 * Returns the copy sets that contain a node. The rows are read individually rather than with a range scan, so that
 * decisions see changes that have not been applied yet.
 */
export function copySetsOfNode(tables: TableReader, nodeId: number): readonly NodeCopySet[] {
  return orderedPage(tables, copySetKeysOf(nodeId), { offset: 0, limit: Infinity }).map((bytes) => {
    const key = String.fromCharCode(...bytes);
    return { ...parseCopySetKey(key), key, heldCount: tables.get(copySetTable, [key])?.heldCount ?? 0 };
  });
}

/** Returns the number of needed chunks that have a confirmed replica on the node. */
export function countHeldReplicas(tables: TableReader, nodeId: number): number {
  return sumOf(copySetsOfNode(tables, nodeId), (set) => set.heldCount);
}

/** Adds a new copy set to the index of each of its nodes. */
export function noteCopySet(tables: Tables, key: string): void {
  for (const nodeId of parseCopySetKey(key).nodeIds) orderedInsert(tables, copySetKeysOf(nodeId), bytesOf(key));
}

/** Removes a copy set that has become empty from the index of each of its nodes. */
export function forgetCopySet(tables: Tables, key: string): void {
  for (const nodeId of parseCopySetKey(key).nodeIds) orderedRemove(tables, copySetKeysOf(nodeId), bytesOf(key));
}

function copySetKeysOf(nodeId: number): OrderedSet {
  return { family: orderedFamily.copySetsOfNode, group: nodeId };
}

/** Keys consist of ASCII characters, so each character is one byte. */
function bytesOf(key: string): Uint8Array {
  return Uint8Array.from(key, (character) => character.charCodeAt(0));
}
