import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import {
  bucketCount,
  decodePackIndex,
  endsLikePackIndex,
  HoldfastError,
  isHoldfastError,
  packIndexFooterBytes,
  stripeIndexBytesMax,
} from "@holdfast/base";
import {
  AnnounceLeaderResponseSchema,
  DescribeReplicasResponseSchema,
  ListReplicasResponseSchema,
  ListTrashResponseSchema,
  ReadPackIndexResponseSchema,
  RestoreReplicaResponseSchema,
  type ChunkRecoveryService,
  type ReadPackIndexResponse,
} from "@holdfast/proto/chunk/v1/chunk";
import { messageOf } from "@holdfast/proto/plain";
import type { ServiceHandlers } from "@holdfast/rpc";
import type { Timers } from "@holdfast/runtime";
import { decodeFooter, footerSizeBytes } from "../store/chunk-file.ts";
import type { ChunkKey, ChunkStore, HeldChunk } from "../store/chunk-store.ts";
import { readAll } from "../store/read-all.ts";
import { checkCluster, chunkKeyFromWire } from "../wire/chunk-requests-from-wire.ts";
import { heldChunkToWire } from "../wire/held-chunk-to-wire.ts";
import type { ChunkControlServiceOptions } from "./chunk-control-service.ts";

const replicasPerMessageMax = 500;
const replicasPerPart = 2000;

interface ChunkRecoveryServiceOptions extends ChunkControlServiceOptions {
  readonly timers: Timers;
  readonly reporter: () => { noteLeader(term: number, address: string): void };
}

/** Creates the handlers of `ChunkRecoveryService`. They never remove data. */
export function createChunkRecoveryService({
  store,
  node,
  timers,
  reporter,
}: ChunkRecoveryServiceOptions): ServiceHandlers<typeof ChunkRecoveryService> {
  return {
    async announceLeader({ clusterId, term, leaderAddress }) {
      checkCluster(node().clusterId, clusterId);
      reporter().noteLeader(Number(term), leaderAddress);
      return create(AnnounceLeaderResponseSchema);
    },

    async listReplicas({ clusterId, bucket, part, ...request }) {
      checkCluster(node().clusterId, clusterId);
      if (bucket >= bucketCount) throw new HoldfastError("invalidArgument", `The bucket must be below ${bucketCount}.`);
      const partCount = request.partCount || 1 + Math.floor(store.status().chunkCount / bucketCount / replicasPerPart);
      const replicas = Array.from(store.listBucket(bucket, { part, partCount }), heldChunkToWire);
      return create(ListReplicasResponseSchema, { replicas, partCount });
    },

    async *listTrash({ clusterId }) {
      checkCluster(node().clusterId, clusterId);
      for await (const replicas of inMessages(store.listTrash(), timers))
        yield create(ListTrashResponseSchema, { replicas });
    },

    async restoreReplica(request) {
      checkCluster(node().clusterId, request.clusterId);
      const key = chunkKeyFromWire(request);
      await store.restore(key);
      return create(RestoreReplicaResponseSchema, { isPresent: store.has(key) });
    },

    async describeReplicas(request) {
      checkCluster(node().clusterId, request.clusterId);
      const replicas = [];
      for (const replica of request.replicas)
        replicas.push(...(await describe(store, { ...chunkKeyFromWire(replica), lengthBytes: replica.lengthBytes })));
      return messageOf(DescribeReplicasResponseSchema, { replicas });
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

/** Divides replicas into messages, and lets other work run between them. */
async function* inMessages(replicas: Iterable<HeldChunk>, timers: Timers) {
  const message = [];
  for (const replica of replicas) {
    if (message.push(heldChunkToWire(replica)) < replicasPerMessageMax) continue;
    yield message.splice(0);
    await timers.sleep(0);
  }
  if (message.length > 0) yield message;
}

/** Describes a replica with this length, whether it is in the inventory or set aside. The list is empty if there is none. */
async function describe(store: ChunkStore, chunk: HeldChunk) {
  const range = { ...chunk, offsetBytes: Math.max(0, chunk.lengthBytes - stripeIndexBytesMax), lengthBytes: undefined };
  const describeStored = async () => {
    const info = await store.info(chunk);
    if (info?.lengthBytes !== chunk.lengthBytes) return undefined;
    return { ...info, isSetAside: false, tail: await readAll(store.read(range)) };
  };
  const describeSetAside = async () => {
    const rest = await readAll(store.readQuarantined(range));
    const footer = decodeFooter(rest.subarray(-footerSizeBytes));
    if (!footer.ok || footer.value.lengthBytes !== chunk.lengthBytes) return undefined;
    const tail = rest.subarray(0, chunk.lengthBytes - range.offsetBytes);
    return { ...chunk, digest: footer.value.digest, isSetAside: true, tail };
  };
  const ignoreAbsent = (error: unknown): undefined => {
    if (!isHoldfastError(error, "notFound", "dataLoss")) throw error;
  };
  const described = (await describeStored().catch(ignoreAbsent)) ?? (await describeSetAside().catch(ignoreAbsent));
  return described === undefined ? [] : [described];
}

/**
 * Lists the extents of a pack. If the chunk is missing or does not end with a pack index, the response is empty and the
 * rest of the chunk is not read.
 */
async function readPackIndex(store: ChunkStore, key: ChunkKey): Promise<ReadPackIndexResponse> {
  const readFrom = (offsetBytes: number) => readAll(store.read({ ...key, offsetBytes, lengthBytes: undefined }));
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
  return create(ReadPackIndexResponseSchema, { extents, digest: info.digest });
}
