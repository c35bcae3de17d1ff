import { networkInterfaces } from "node:os";

/**
 * Returns the host to use in links that are shown to users. A browser cannot open the wildcard addresses "0.0.0.0" and
 * "::", so they are replaced with one of this machine's external IPv4 addresses.
 */
export function shownHost(host: string, interfaces = networkInterfaces()): string {
  if (host !== "0.0.0.0" && host !== "::") return host.includes(":") ? `[${host}]` : host;
  const addresses = Object.values(interfaces).flatMap((list) => list ?? []);
  return addresses.find(({ family, internal }) => family === "IPv4" && !internal)?.address ?? "127.0.0.1";
}
