import { nodeNamePattern } from "@holdfast/base";

export type PeerRole = "master" | "node" | "gateway" | "supervisor";

/** The identity in the certificate of a process. */
export interface PeerIdentity {
  /** 32 hex digits. */
  readonly clusterId: string;
  readonly role: PeerRole;
  /** A master's number, a node's uuid, or the name of a gateway or supervisor. */
  readonly id: string;
}

const pattern = /^holdfast:\/\/([0-9a-f]{32})\/(master|node|gateway|supervisor)\/(.+)$/;

/** Returns the URI that names a process in its certificate: `holdfast://<cluster id>/<role>/<id>`. */
export function uriOfIdentity({ clusterId, role, id }: PeerIdentity): string {
  return `holdfast://${clusterId}/${role}/${id}`;
}

/**
 * Parses the URI in a certificate, or returns undefined if it is malformed. Trust the result only if the certificate
 * has been verified.
 */
export function identityOfUri(uri: string): PeerIdentity | undefined {
  const [, clusterId, role, id] = pattern.exec(uri) ?? [];
  if (clusterId === undefined || role === undefined || id === undefined || !nodeNamePattern.test(id)) return undefined;
  // The pattern allows no other roles.
  return { clusterId, role: role as PeerRole, id };
}

/** Formats an identity for people: "master 2", "node 0123...", "gateway gateway-1". */
export function describeIdentity({ role, id }: PeerIdentity): string {
  return `${role} ${id}`;
}
