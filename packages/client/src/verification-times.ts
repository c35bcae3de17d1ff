import { create } from "@bufbuild/protobuf";
import { isHoldfastError, must } from "@holdfast/base";
import { ChunkScrubService, GetVerificationRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { GetFileReplicasResponse, NodeChunks } from "@holdfast/proto/master/v1/content";
import type { FileReplicas } from "@holdfast/proto/model/v1/model";
import type { Network } from "@holdfast/rpc";
import type { Clock } from "@holdfast/runtime";
import type { RequestScope } from "./request-scope.ts";

/**
 * How long to wait for a node's response. The timeout is short because a user is waiting, and because the verification
 * time can be shown as unknown.
 */
const askTimeoutMs = 2000;

/**
 * Asks the nodes that store a file when they last verified its replicas, and returns the nodes sorted by name. As in
 * the `FileReplicas` message, a time of 0 means unknown. The time for the whole file is known only if every online node
 * answers. Errors: cancelled.
 */
export async function addVerificationTimes(
  { network, clock }: { readonly network: Network; readonly clock: Clock },
  { replicas, nodeChunks, clusterId }: GetFileReplicasResponse,
  scope: RequestScope,
): Promise<FileReplicas> {
  const ask = async ({ address, chunkIds }: NodeChunks): Promise<bigint> => {
    const askedAtMs = BigInt(Math.floor(clock.wallMs()));
    const request = create(GetVerificationRequestSchema, { clusterId, chunkIds });
    try {
      const client = network.client(ChunkScrubService, address);
      const { ageMs } = await client.getVerification(request, { ...scope, timeoutMs: askTimeoutMs });
      return ageMs === undefined || ageMs > askedAtMs ? 0n : askedAtMs - ageMs;
    } catch (error) {
      if (!isHoldfastError(error) || scope.signal.aborted) throw error;
      return 0n;
    }
  };
  const counted = must(replicas, "the answer has the replicas");
  const nodes = await Promise.all(
    counted.nodes.map(async (node, position) => ({
      ...node,
      verifiedAtMs: node.isAway ? 0n : await ask(must(nodeChunks[position], "each node has its chunks")),
    })),
  );
  nodes.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
  const times = nodes.filter(({ isAway }) => !isAway).map(({ verifiedAtMs }) => Number(verifiedAtMs));
  const isComplete = times.length > 0 && nodes.length === counted.nodeCount;
  return { ...counted, nodes, verifiedAtMs: isComplete ? BigInt(Math.min(...times)) : 0n };
}
