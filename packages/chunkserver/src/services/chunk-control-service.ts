import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import { GetNodeStatusResponseSchema, StatChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { ChunkControlService } from "@holdfast/proto/chunk/v1/chunk";
import type { ServiceHandlers } from "@holdfast/rpc";
import type { NodeInfo } from "../identity/node-identity.ts";
import type { CheckedInfo, ChunkKey, ChunkStore } from "../store/chunk-store.ts";
import { checkCluster, chunkKeyFromWire } from "../wire/chunk-requests-from-wire.ts";

export interface ChunkControlServiceOptions {
  readonly store: ChunkStore;
  readonly node: () => NodeInfo;
}

/** Handlers of `ChunkControlService`: status questions and other small calls. */
export function createChunkControlService(
  options: ChunkControlServiceOptions,
): ServiceHandlers<typeof ChunkControlService> {
  const { store, node } = options;
  return {
    async statChunk(request) {
      checkCluster(node().clusterId, request.clusterId);
      const info = await undamagedInfo(store, chunkKeyFromWire(request));
      if (info === undefined) return create(StatChunkResponseSchema, { isPresent: false });
      const { lengthBytes, sha256, crc32 } = info;
      return create(StatChunkResponseSchema, { isPresent: true, lengthBytes, sha256, crc32 });
    },

    async getNodeStatus() {
      const { chunkCount, usedBytes, capacityBytes, diskState } = store.status();
      return create(GetNodeStatusResponseSchema, {
        ...node(),
        chunkCount: BigInt(chunkCount),
        usedBytes: BigInt(usedBytes),
        capacityBytes: BigInt(capacityBytes),
        diskState,
      });
    },
  };
}

async function undamagedInfo(store: ChunkStore, key: ChunkKey): Promise<CheckedInfo | undefined> {
  try {
    return await store.info(key);
  } catch (error) {
    if (isHoldfastError(error, "dataLoss")) return undefined;
    throw error;
  }
}
