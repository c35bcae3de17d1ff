import { create } from "@bufbuild/protobuf";
import { LocateChunkResponseSchema, type ChunkFileService } from "@holdfast/proto/chunk/v1/chunk";
import type { ServiceHandlers } from "@holdfast/rpc";
import { checkCluster, chunkKeyFromWire } from "../wire/chunk-requests-from-wire.ts";
import type { ChunkControlServiceOptions } from "./chunk-control-service.ts";

/** Handlers of `ChunkFileService`, for a gateway on the same machine (ADR 28). */
export function createChunkFileService({
  store,
  node,
}: ChunkControlServiceOptions): ServiceHandlers<typeof ChunkFileService> {
  return {
    async locateChunk(request) {
      checkCluster(node().clusterId, request.clusterId);
      const { path } = await store.locate(chunkKeyFromWire(request));
      return create(LocateChunkResponseSchema, { path });
    },
  };
}
