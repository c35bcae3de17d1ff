/** Defines who counts as one client when a shared resource is divided (docs/reference/limits.md). */
import type { Brand } from "./ids.ts";

/**
 * Identifies a client as a path of up to three levels, separated by slashes. A resource is first divided between the
 * top levels, and each share is then divided between the levels below it. Creating more sessions, keys, links or
 * addresses therefore never increases a share.
 */
export type ClientId = Brand<string, "ClientId">;

/** The client for the cluster's own background work, such as indexing. */
export const systemClient = "system" as ClientId;

/** Returns the client for an account, including all of its sessions, app passwords and S3 keys. */
export function accountClient(userId: number | bigint): ClientId {
  return `account ${userId}` as ClientId;
}

/**
 * Returns the client for a link's visitor. All links created by one account count as a single share, which is separate
 * from the account's own share. `ip` is undefined if the visitor's address is unknown.
 */
export function linkClient(sharerId: number | bigint, linkId: number | bigint, ip: string | undefined): ClientId {
  return `links ${sharerId}/${linkId}/${ip === undefined ? "unknown" : networkOf(ip)}` as ClientId;
}

/** Returns the client for a guest. Any user can create guests, so they are in the same share as their inviter's links. */
export function guestClient(inviterId: number | bigint, userId: number | bigint): ClientId {
  return `links ${inviterId}/guest ${userId}` as ClientId;
}

/**
 * Returns the client for a visitor who is not signed in. All such clients together get a single share of a resource.
 * That share is divided between sites (IPv4 /24, IPv6 /48) and then between addresses (IPv6 /64). `ip` is undefined if
 * a proxy hides the address.
 */
export function anonymousClient(ip: string | undefined): ClientId {
  const network = ip === undefined ? "unknown" : networkOf(ip);
  return `anonymous/${network.replace(/[.:][^.:]*$/, "")}/${network}` as ClientId;
}

/** Returns the top level of a client, such as "all links of one account". */
export function topLevelOf(client: ClientId): ClientId {
  const slash = client.indexOf("/");
  return slash < 0 ? client : (client.slice(0, slash) as ClientId);
}

/**
 * Returns an IPv4 address unchanged. For an IPv6 address, returns the /64 prefix, because a single subscriber usually
 * owns all addresses with that prefix.
 */
export function networkOf(ip: string): string {
  // A proxy may report any text as the address, and a slash would add a level to the client id.
  const address = ip.replaceAll("/", "");
  if (!address.includes(":")) return address;
  const [head = [], tail = []] = address.split("::").map((groups) => (groups === "" ? [] : groups.split(":")));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => "0");
  return [...head, ...zeros, ...tail].slice(0, 4).join(":");
}
