import { HoldfastError } from "@holdfast/base";
import type { ChunkKey } from "./chunk-store.ts";

/** Error for a replica that is not in the inventory. */
export function noSuchReplica(key: ChunkKey): HoldfastError {
  const message = `This node has no replica of chunk ${key.chunkId}.${key.generation}. Ask another node.`;
  return new HoldfastError("notFound", message);
}

/** Returns the error for a trim on a failed disk, where the replica's file may reappear after a restart. */
export function removalUncertain(key: ChunkKey): HoldfastError {
  const message =
    `Chunk ${key.chunkId}.${key.generation} could not be removed reliably because its disk has failed. ` +
    "Nothing else is affected. The removal will complete after you replace the disk or restart the node.";
  return new HoldfastError("diskFailed", message);
}

/**
 * Returns the error for a replica that is damaged or already in quarantine. The error must not be `notFound`, because
 * the reader would then report the replica as missing, and a delayed report from this node could mark it as present
 * again.
 */
export function replicaSetAside({ chunkId }: ChunkKey): HoldfastError {
  const message = `This node's replica of chunk ${chunkId} is damaged and has been quarantined. Read another replica.`;
  return new HoldfastError("dataLoss", message);
}

/** Error for a store that has reached its limit of operations. */
export function tooBusy(what: "reads" | "writes"): HoldfastError {
  const message = `This node has too many ${what} in progress. Use another node, or try again later.`;
  return new HoldfastError("tooBusy", message);
}
