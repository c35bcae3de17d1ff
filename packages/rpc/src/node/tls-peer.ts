import { createPrivateKey, X509Certificate } from "node:crypto";
import type { ServerHttp2Session } from "node:http2";
import { TLSSocket, type PeerCertificate } from "node:tls";
import { HoldfastError } from "@holdfast/base";
import { describeIdentity, identityOfUri, type PeerIdentity, type PeerRole } from "../peer-identity.ts";
import { explainsRefusals, isOpenToAnybody, refusalOfCall } from "../permissions.ts";
import type { NetworkSecurity, TlsCredentials } from "./network-security.ts";

/** The client's identity, or why its certificate does not prove one. */
export type TlsPeer = { readonly identity: PeerIdentity } | { readonly flaw: string };

/** Reads the client's identity from the certificate of its connection. */
export function readPeer(session: ServerHttp2Session, { clusterId }: NetworkSecurity): TlsPeer {
  const socket = session.socket;
  if (!(socket instanceof TLSSocket)) return { flaw: "This connection is not encrypted." };
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return withoutCertificate;
  if (!socket.authorized) return { flaw: flawOfChain(String(socket.authorizationError)) };
  return peerNamed(certificate.subjectAltName, clusterId);
}

const withoutCertificate: TlsPeer = { flaw: "No certificate of this cluster was shown." };

/**
 * The peer that a handshake would see in these credentials, for calls within a process. Undefined unless the
 * certificate is signed by `authority`, is valid now and belongs to its key.
 */
export function peerOfCredentials(
  { own }: TlsCredentials,
  { authority, clusterId, nowMs }: { readonly authority: string; readonly clusterId: string; readonly nowMs: number },
): TlsPeer | undefined {
  if (own === undefined) return withoutCertificate;
  try {
    const issuer = new X509Certificate(authority);
    const certificate = new X509Certificate(own.certificate);
    const isValid =
      [issuer, certificate].every(
        (one) => one.validFromDate.getTime() <= nowMs && nowMs <= one.validToDate.getTime(),
      ) &&
      certificate.checkIssued(issuer) &&
      certificate.verify(issuer.publicKey) &&
      certificate.checkPrivateKey(createPrivateKey(own.privateKey));
    return isValid ? peerNamed(certificate.subjectAltName, clusterId) : undefined;
  } catch {
    // It is no certificate, or no key.
    return undefined;
  }
}

/** Undefined without TLS, and for a peer that has proven none. */
export function identityOf(peer: TlsPeer | undefined): PeerIdentity | undefined {
  return peer !== undefined && "identity" in peer ? peer.identity : undefined;
}

/** The peer that a verified certificate names. */
export function peerNamed(subjectAltName: string | undefined, clusterId: string): TlsPeer {
  const identity = identityIn(subjectAltName);
  if (identity === undefined) return { flaw: "The certificate names no process of a Holdfast cluster." };
  if (identity.clusterId !== clusterId) return { flaw: `The certificate is for cluster ${identity.clusterId}.` };
  return { identity };
}

/**
 * Returns the error for a call that this client may not make; undefined if it may. Kinds: `unauthenticated` (no valid
 * certificate), `denied` (not permitted).
 */
export function refusalFor(path: string, peer: TlsPeer, security: NetworkSecurity): HoldfastError | undefined {
  if (isOpenToAnybody(path)) return undefined;
  if ("flaw" in peer)
    return new HoldfastError("unauthenticated", `${peer.flaw} Nothing was done. Join the cluster with a join token.`);
  const refused = explainsRefusals(path) ? undefined : security.refusalOf(peer.identity);
  const refusal = refusalOfCall(path, peer.identity) ?? refused;
  return refusal === undefined ? undefined : new HoldfastError("denied", refusal);
}

/**
 * Checks in `checkServerIdentity` that the server has the expected cluster and role. Node has verified the
 * certificate's signature before.
 */
export function flawOfServer(
  { subjectaltname }: PeerCertificate,
  { clusterId, role }: { readonly clusterId: string; readonly role: PeerRole },
): HoldfastError | undefined {
  const identity = identityIn(subjectaltname);
  const disbelieved = (why: string): HoldfastError =>
    new HoldfastError("unavailable", `The other side is not believed: ${why}.`);
  if (identity === undefined) return disbelieved("its certificate names no process of a Holdfast cluster");
  if (identity.clusterId !== clusterId) return disbelieved(`its certificate is for cluster ${identity.clusterId}`);
  if (identity.role === role) return undefined;
  return disbelieved(`a ${role} was expected there, and it is ${describeIdentity(identity)}`);
}

/** Explains an OpenSSL error code. */
export function flawOfChain(code: string): string {
  if (code === "CERT_HAS_EXPIRED") return "The certificate shown has expired.";
  if (code === "CERT_NOT_YET_VALID") return "The certificate shown is not valid yet; compare the clocks.";
  return `The certificate shown was not made by this cluster's authority (${code}).`;
}

/** Our certificates have exactly one name. */
function identityIn(subjectAltName: string | undefined): PeerIdentity | undefined {
  return subjectAltName?.startsWith("URI:") === true ? identityOfUri(subjectAltName.slice("URI:".length)) : undefined;
}
