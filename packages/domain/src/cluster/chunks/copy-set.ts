/** Copy sets group the chunks that are protected in exactly the same way. */
import { must, type StorageClass } from "@holdfast/base";
import type { TableReader } from "../../store/tables.ts";
import { chunkTable, isFileData, memberIdsOf, stripeTable, type ChunkRow } from "./tables.ts";

/** Everything that determines which failures a chunk survives, and which failures it should survive. */
export interface CopySet {
  /** The nodes with a confirmed replica, in ascending order. */
  readonly nodeIds: readonly number[];
  /** If this is undefined, the chunk has the class of the cluster. */
  readonly storageClass?: StorageClass | undefined;
  readonly stripe?: Membership | undefined;
}

/** A stripe as one of its members sees it. */
export interface Membership {
  readonly parityCount: number;
  readonly isDissolving: boolean;
  /** False if the member is a parity chunk, or a data chunk whose files have been deleted. */
  readonly isFileData: boolean;
  /** For each other member, the nodes with a confirmed replica. The order of the members is not meaningful. */
  readonly others: readonly (readonly number[])[];
}

/** A copy set with the number and size of its chunks. */
export interface CountedSet extends CopySet {
  /** The set's key in `copySetTable`. */
  readonly key: string;
  /** The number of chunks in the set that are still needed by an upload, a file or a stripe. */
  readonly heldCount: number;
  /** The total size of those chunks, counting each chunk once. */
  readonly heldBytes: number;
}

/** Returns the copy set of a chunk. For a member of a stripe, this reads the rows of the other members. */
export function copySetOf(tables: TableReader, chunkId: number, row: ChunkRow): CopySet {
  const { confirmedNodeIds: nodeIds, storageClass, stripeId } = row;
  if (stripeId === undefined) return { nodeIds, storageClass };
  const stripe = must(tables.get(stripeTable, [stripeId]), "a member's stripe exists");
  const others = memberIdsOf(stripe)
    .filter((memberId) => memberId !== chunkId)
    .map((memberId) => must(tables.get(chunkTable, [memberId]), "a stripe keeps its members").confirmedNodeIds);
  const { isDissolving, parityChunkIds } = stripe;
  const membership = { parityCount: parityChunkIds.length, isDissolving, isFileData: isFileData(row), others };
  return { nodeIds, storageClass, stripe: membership };
}

/** Whether files use the chunks of a set. Losing any other chunk only reduces the protection of a stripe. */
export function holdsFileData({ stripe }: CopySet): boolean {
  return stripe?.isFileData ?? true;
}

/**
 * Returns the key of a copy set. Most keys only list the nodes, such as "1,2,3". A class follows after a slash, as in
 * "1,2/replicas-2". For a member of a stripe, four more fields follow. "1//data/sealed/1/2;3" describes a data chunk on
 * node 1, in a stripe with one parity chunk, whose other members are on nodes 2 and 3.
 */
export function copySetKey({ nodeIds, storageClass, stripe }: CopySet): string {
  const nodes = nodeIds.join(",");
  if (stripe === undefined) return storageClass === undefined ? nodes : `${nodes}/${storageClass}`;
  const role = stripe.isFileData ? "data" : "spare";
  const state = stripe.isDissolving ? "dissolving" : "sealed";
  const others = stripe.others.map((member) => member.join(",")).sort();
  return [nodes, storageClass ?? "", role, state, stripe.parityCount, others.join(";")].join("/");
}

/** Returns the copy set that a key describes. */
export function parseCopySetKey(key: string): CopySet {
  const [nodes = "", className = "", role, state, parityCount, others] = key.split("/");
  const stripe =
    others === undefined
      ? undefined
      : {
          parityCount: Number(parityCount),
          isDissolving: state === "dissolving",
          isFileData: role === "data",
          others: others.split(";").map(parseNodeIds),
        };
  const storageClass = className === "" ? undefined : (className as StorageClass);
  return { nodeIds: parseNodeIds(nodes), storageClass, stripe };
}

function parseNodeIds(text: string): readonly number[] {
  return text === "" ? [] : text.split(",").map(Number);
}
