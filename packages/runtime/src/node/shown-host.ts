import { networkInterfaces } from "node:os";

/** Matches the addresses that an interface assigns to itself. They are not routed. */
const linkLocal = /^(169\.254\.|fe80:)/;

/**
 * Returns the host to use in links that are shown to users. A browser cannot open the wildcard addresses "0.0.0.0" and
 * "::", so they are replaced with one of this machine's external addresses, preferably IPv4.
 */
export function shownHost(host: string, interfaces = networkInterfaces()): string {
  if (host !== "0.0.0.0" && host !== "::") return host.includes(":") ? `[${host}]` : host;
  const addresses = Object.values(interfaces)
    .flatMap((list) => list ?? [])
    .filter(({ address, internal }) => !internal && !linkLocal.test(address));
  const ipv4 = addresses.find(({ family }) => family === "IPv4")?.address;
  const ipv6 = host === "::" ? addresses.find(({ family }) => family === "IPv6")?.address : undefined;
  return ipv4 ?? (ipv6 === undefined ? "127.0.0.1" : `[${ipv6}]`);
}
