import { isHoldfastError } from "@holdfast/base";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { UnlockService } from "@holdfast/proto/encryption/v1/encryption";
import type { CallOptions, ServiceClient } from "@holdfast/rpc";
import { createGrpcNetwork, type NetworkSecurity } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { clusterOfAuthority } from "@holdfast/trust";

const callTimeoutMs = 2000;

/** Calls `UnlockService` on all masters at the same time, because none of its methods needs a leader. */
export interface MasterLink extends AsyncDisposable {
  /** Returns the responses of the masters that answered. A master that is offline or refuses the call is skipped. */
  askAll<Response>(
    addresses: readonly string[],
    call: (client: ServiceClient<typeof UnlockService>, options: CallOptions) => Promise<Response>,
  ): Promise<Response[]>;
}

/**
 * Connects to the masters. Nothing is sent to a server unless `authority` has issued its certificate to a master. The
 * dates of that certificate are not checked, because this machine's clock may be wrong after a reboot.
 */
export function openMasterLink(authority: string): MasterLink {
  const credentials = { authority };
  const security: NetworkSecurity = {
    clusterId: clusterOfAuthority(authority),
    ignoresDates: true,
    current: () => credentials,
    onChanged: () => undefined,
    refusalOf: () => undefined,
  };
  const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
  const network = createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics(), security });
  return {
    async askAll(addresses, call) {
      const outcomes = await Promise.allSettled(
        [...new Set(addresses)].map((at) => call(network.client(UnlockService, at), { timeoutMs: callTimeoutMs })),
      );
      return outcomes.flatMap((outcome) => {
        if (outcome.status === "fulfilled") return [outcome.value];
        if (isHoldfastError(outcome.reason)) return [];
        throw outcome.reason;
      });
    },
    [Symbol.asyncDispose]: () => network.close(),
  };
}
