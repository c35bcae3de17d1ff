import { create } from "@bufbuild/protobuf";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { ChunkControlService, GetNodeStatusRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import type { Network } from "../src/network.ts";
import { createGrpcNetwork, type GrpcNetworkOptions } from "../src/node/grpc-network.ts";

export interface TestNetwork {
  readonly network: Network;
  /** Returns the number of calls that the network has made over a transport. */
  callCount(transport: string): number;
}

/** A network without encryption that uses gRPC even within this process. */
export function createTestNetwork(options: Partial<GrpcNetworkOptions> = {}): TestNetwork {
  const metrics = createMetrics();
  const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom(), metrics };
  return {
    network: createGrpcNetwork({
      ...ports,
      logger: silentLogger,
      isTrustedNetwork: true,
      hasDirectCalls: false,
      ...options,
    }),
    callCount: (transport) => Number(new RegExp(`transport="${transport}"} (\\d+)`).exec(metrics.render())?.[1] ?? 0),
  };
}

/** Makes calls until one has travelled on the shared stream. */
export async function untilMultiplexed({ network, callCount }: TestNetwork, address: string): Promise<void> {
  const before = callCount("multiplexed");
  while (callCount("multiplexed") === before)
    await network.client(ChunkControlService, address).getNodeStatus(create(GetNodeStatusRequestSchema));
}
