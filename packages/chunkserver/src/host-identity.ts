import type { HostIdentity } from "./ports.ts";

/** The fields of Node's `NetworkInterfaceInfo` that this module uses. */
export interface InterfaceAddress {
  readonly address: string;
  readonly mac: string;
  readonly family: string;
  /** True for loopback. */
  readonly internal: boolean;
}

/** The result of `os.networkInterfaces()`, keyed by interface name. */
export type NetworkInterfaces = Readonly<Record<string, readonly InterfaceAddress[] | undefined>>;

/**
 * Chooses the IP and MAC addresses that the Admin pages show for this node. They normally come from the interface on
 * which the node listens. If the node listens on a wildcard or loopback address, the first external interface is used,
 * with a preference for IPv4. The loopback interface is the last resort.
 */
export function hostIdentityFrom(interfaces: NetworkInterfaces, listenHost: string): HostIdentity {
  const all = Object.values(interfaces).flatMap((infos) => infos ?? []);
  const served = all.find(({ address, internal }) => address === listenHost && !internal);
  const external = all.filter(({ internal }) => !internal);
  const chosen = served ?? external.find(({ family }) => family === "IPv4") ?? external[0] ?? all[0];
  return { ip: chosen?.address ?? listenHost, mac: chosen?.mac ?? "" };
}
