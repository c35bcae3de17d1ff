import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import {
  bucketCount,
  concatBytes,
  decodePackIndex,
  endsLikePackIndex,
  HoldfastError,
  isHoldfastError,
  packIndexFooterBytes,
} from "@holdfast/base";
import {
  ListReplicasResponseSchema,
  ListTrashResponseSchema,
  ReadPackIndexResponseSchema,
  RestoreReplicaResponseSchema,
  type ChunkRecoveryService,
  type ReadPackIndexResponse,
} from "@holdfast/proto/chunk/v1/chunk";
import type { ServiceHandlers } from "@holdfast/rpc";
import type { ChunkKey, ChunkStore } from "../store/chunk-store.ts";
import { checkCluster, chunkKeyFromWire } from "../wire/chunk-requests-from-wire.ts";
import { heldChunkToWire } from "../wire/held-chunk-to-wire.ts";
import type { ChunkControlServiceOptions } from "./chunk-control-service.ts";

const replicasPerMessageMax = 500;

/** Creates the handlers of `ChunkRecoveryService`. They never remove data. */
export function createChunkRecoveryService({
  store,
  node,
}: ChunkControlServiceOptions): ServiceHandlers<typeof ChunkRecoveryService> {
  return {
    async listReplicas({ clusterId, bucket }) {
      checkCluster(node().clusterId, clusterId);
      if (bucket >= bucketCount) throw new HoldfastError("invalidArgument", `The bucket must be below ${bucketCount}.`);
      return create(ListReplicasResponseSchema, { replicas: store.listBucket(bucket).map(heldChunkToWire) });
    },

    async *listTrash({ clusterId }) {
      checkCluster(node().clusterId, clusterId);
      const trashed = store.listTrash();
      for (let at = 0; at < trashed.length; at += replicasPerMessageMax)
        yield create(ListTrashResponseSchema, {
          replicas: trashed.slice(at, at + replicasPerMessageMax).map(heldChunkToWire),
        });
    },

    async restoreReplica(request) {
      checkCluster(node().clusterId, request.clusterId);
      const key = chunkKeyFromWire(request);
      await store.restore(key);
      return create(RestoreReplicaResponseSchema, { isPresent: store.has(key) });
    },

    async readPackIndex(request) {
      checkCluster(node().clusterId, request.clusterId);
      try {
        return await readPackIndex(store, chunkKeyFromWire(request));
      } catch (error) {
        if (!isHoldfastError(error, "notFound", "dataLoss")) throw error;
        return create(ReadPackIndexResponseSchema);
      }
    },
  };
}

/**
 * Lists the extents of a pack. If the chunk is missing or does not end with a pack index, the response is empty and the
 * rest of the chunk is not read.
 */
async function readPackIndex(store: ChunkStore, key: ChunkKey): Promise<ReadPackIndexResponse> {
  const readFrom = async (offsetBytes: number): Promise<Uint8Array> => {
    const pieces: Uint8Array[] = [];
    for await (const piece of store.read({ ...key, offsetBytes, lengthBytes: undefined })) pieces.push(piece);
    return concatBytes(pieces);
  };
  const info = await store.info(key);
  if (info === undefined) return create(ReadPackIndexResponseSchema);
  const footer = await readFrom(Math.max(0, info.lengthBytes - packIndexFooterBytes));
  if (!endsLikePackIndex(footer)) return create(ReadPackIndexResponseSchema);
  const pack = await readFrom(0);
  const extents = [];
  let offsetBytes = 0;
  for (const { versionId, lengthBytes } of decodePackIndex(pack)) {
    const sha256 = createHash("sha256").update(pack.subarray(offsetBytes, offsetBytes + lengthBytes));
    extents.push({ versionId, offsetBytes, lengthBytes, sha256: sha256.digest() });
    offsetBytes += lengthBytes;
  }
  return create(ReadPackIndexResponseSchema, { extents, sha256: info.sha256 });
}
