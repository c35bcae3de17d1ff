import { HoldfastError } from "@holdfast/base";
import type { ChunkKey } from "./chunk-store.ts";

/** Error for a replica that is not in the inventory. */
export function noSuchReplica(key: ChunkKey): HoldfastError {
  const message = `This node has no replica of chunk ${key.chunkId}.${key.generation}. Ask another node.`;
  return new HoldfastError("notFound", message);
}

/** Error for a removal that a failed disk prevented: after a restart the file may still be there. */
export function removalUncertain(key: ChunkKey): HoldfastError {
  const message =
    `The disk failed while or before chunk ${key.chunkId}.${key.generation} was removed from it; it may come back with it. ` +
    "Nothing else is affected. Replace the disk or start the node anew, and the command is carried out.";
  return new HoldfastError("diskFailed", message);
}

/**
 * Error for a damaged replica. Later readers get it too, instead of notFound: if they reported the replica as missing,
 * an older report from this node that is still in transit could undo theirs.
 */
export function replicaSetAside({ chunkId }: ChunkKey): HoldfastError {
  const message = `This node's replica of chunk ${chunkId} is damaged and was set aside. Read another replica.`;
  return new HoldfastError("dataLoss", message);
}

/** Error for a store that has reached its limit of operations. */
export function tooBusy(what: "reads" | "writes"): HoldfastError {
  const message = `This node has too many ${what} in progress; nothing was done. Use another node or try later.`;
  return new HoldfastError("tooBusy", message);
}
