import { isLoopbackUrl, isOnLoopback, joinAddress } from "@holdfast/base";
import type { Cluster } from "./cluster.ts";

const anyPort = 80;

type Addresses = {
  readonly masters: readonly Pick<Cluster["masters"][number], "address">[];
  readonly nodes: readonly Pick<Cluster["nodes"][number], "ip">[];
};

/**
 * Returns true if the masters listen only on localhost, so that no other machine can join. This is the default for `npm
 * start`.
 */
export function isUnreachable({ masters }: Pick<Addresses, "masters">): boolean {
  return isOnLoopback({ masterAddresses: masters.map(({ address }) => address) });
}

/**
 * Guesses the network address of a single-machine cluster, as seen from other machines. Returns undefined if the
 * cluster's machine has no network. The host name in the page's URL is not used, because it may belong to a proxy.
 */
export function guessOwnAddress({ nodes }: Pick<Addresses, "nodes">): string | undefined {
  const reportedIps = nodes.map(({ ip }) => ip).filter((ip) => ip !== "");
  return reportedIps.find((ip) => !isLoopbackUrl(`http://${joinAddress(ip, anyPort)}`));
}
