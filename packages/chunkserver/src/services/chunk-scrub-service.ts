import { create } from "@bufbuild/protobuf";
import { bucketOf } from "@holdfast/base";
import { GetVerificationResponseSchema, type ChunkScrubService } from "@holdfast/proto/chunk/v1/chunk";
import type { ServiceHandlers } from "@holdfast/rpc";
import type { Clock } from "@holdfast/runtime";
import type { NodeInfo } from "../identity/node-identity.ts";
import { pastOrNever } from "../scrub/plan.ts";
import type { RecentWrites } from "../scrub/recent-writes.ts";
import type { Scrubber } from "../scrub/scrubber.ts";
import { checkCluster } from "../wire/chunk-requests-from-wire.ts";

interface ChunkScrubServiceOptions {
  readonly clock: Clock;
  readonly node: () => NodeInfo;
  readonly scrubber: Scrubber;
  readonly writes: RecentWrites;
}

/**
 * Creates the handlers of `ChunkScrubService`. They report how long ago replicas were verified instead of when, because
 * the caller's clock may differ from this node's clock.
 */
export function createChunkScrubService(options: ChunkScrubServiceOptions): ServiceHandlers<typeof ChunkScrubService> {
  const { clock, node, scrubber, writes } = options;
  return {
    async getVerification({ clusterId, chunkIds }) {
      checkCluster(node().clusterId, clusterId);
      const nowMs = clock.wallMs();
      const past = (atMs = 0): number => pastOrNever(atMs, nowMs);
      const verifiedAtMsOf = (chunkId: number): number =>
        Math.max(past(scrubber.verifiedAtMs[bucketOf(chunkId)]), past(writes.writtenAtMs(chunkId)));
      // A request without chunk ids asks about the whole node.
      const times = chunkIds.length === 0 ? scrubber.verifiedAtMs.map(past) : chunkIds.map(Number).map(verifiedAtMsOf);
      const oldestAtMs = times.reduce((one, other) => Math.min(one, other));
      // The response has no age if one of the replicas has never been verified.
      const ageMs = oldestAtMs === 0 ? undefined : BigInt(Math.ceil(nowMs - oldestAtMs));
      return create(GetVerificationResponseSchema, { ageMs });
    },
  };
}
