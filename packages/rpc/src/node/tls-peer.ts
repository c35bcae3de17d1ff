import { createPrivateKey, X509Certificate } from "node:crypto";
import type { ServerHttp2Session } from "node:http2";
import { TLSSocket, type PeerCertificate } from "node:tls";
import { HoldfastError } from "@holdfast/base";
import { describeIdentity, identityOfUri, type PeerIdentity, type PeerRole } from "../peer-identity.ts";
import { explainsRefusals, isOpenToAnybody, refusalOfCall } from "../permissions.ts";
import type { NetworkSecurity, TlsCredentials } from "./network-security.ts";

/** The client's identity, or the reason why the client's certificate was not accepted. */
export type TlsPeer = { readonly identity: PeerIdentity } | { readonly rejection: string };

/** Reads the client's identity from the certificate of its connection. */
export function readPeer(session: ServerHttp2Session, { clusterId }: NetworkSecurity): TlsPeer {
  const socket = session.socket;
  if (!(socket instanceof TLSSocket)) return { rejection: "This connection is not encrypted." };
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return withoutCertificate;
  if (!socket.authorized) return { rejection: describeChainError(String(socket.authorizationError)) };
  return peerOfCertificate(certificate.subjectAltName, clusterId);
}

const withoutCertificate: TlsPeer = { rejection: "The client did not present a certificate for this cluster." };

/**
 * Returns the peer identity that a TLS handshake would derive from these credentials. The function is used for calls
 * within a process. Returns undefined unless the certificate is signed by `authority`, is currently valid and matches
 * the private key.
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
    return isValid ? peerOfCertificate(certificate.subjectAltName, clusterId) : undefined;
  } catch {
    // A certificate or the private key is malformed.
    return undefined;
  }
}

/** Returns the peer's verified identity. Undefined without TLS, or if the peer has no valid certificate. */
export function identityOf(peer: TlsPeer | undefined): PeerIdentity | undefined {
  return peer !== undefined && "identity" in peer ? peer.identity : undefined;
}

/** Returns the peer that the subject alternative name of a verified certificate identifies. */
export function peerOfCertificate(subjectAltName: string | undefined, clusterId: string): TlsPeer {
  const identity = identityIn(subjectAltName);
  if (identity === undefined) return { rejection: "The certificate does not identify a Holdfast process." };
  if (identity.clusterId !== clusterId) return { rejection: `The certificate is for cluster ${identity.clusterId}.` };
  return { identity };
}

/**
 * Returns an error if the client is not allowed to make this call, and undefined otherwise. The error is
 * `unauthenticated` if the client has no valid certificate, and `denied` if it lacks permission.
 */
export function refusalFor(path: string, peer: TlsPeer, security: NetworkSecurity): HoldfastError | undefined {
  if (isOpenToAnybody(path)) return undefined;
  if ("rejection" in peer)
    return new HoldfastError(
      "unauthenticated",
      `${peer.rejection} Nothing was done. If the client is not a member of the cluster, it needs a join token.`,
    );
  const refused = explainsRefusals(path) ? undefined : security.refusalOf(peer.identity);
  const refusal = refusalOfCall(path, peer.identity) ?? refused;
  return refusal === undefined ? undefined : new HoldfastError("denied", refusal);
}

/**
 * Checks that the server's certificate has the expected cluster and role. It is called from `checkServerIdentity`,
 * after Node has verified the signature.
 */
export function checkServerCertificate(
  { subjectaltname }: { readonly subjectaltname?: PeerCertificate["subjectaltname"] },
  { clusterId, role }: { readonly clusterId: string; readonly role: PeerRole },
): HoldfastError | undefined {
  const identity = identityIn(subjectaltname);
  const untrusted = (why: string): HoldfastError =>
    new HoldfastError("unavailable", `The server is not trusted: ${why}.`);
  if (identity === undefined) return untrusted("its certificate does not identify a Holdfast process");
  if (identity.clusterId !== clusterId) return untrusted(`its certificate is for cluster ${identity.clusterId}`);
  if (identity.role === role) return undefined;
  return untrusted(`expected a ${role} at this address, but found ${describeIdentity(identity)}`);
}

/** Checks that `authority` has signed the server's certificate, and that it has the expected cluster and role. */
export function checkServerWithoutDates(
  socket: TLSSocket,
  expected: { readonly authority: string; readonly clusterId: string; readonly role: PeerRole },
): HoldfastError | undefined {
  const issuer = new X509Certificate(expected.authority);
  const certificate = socket.getPeerX509Certificate();
  if (certificate?.checkIssued(issuer) === true && certificate.verify(issuer.publicKey))
    return checkServerCertificate({ subjectaltname: certificate.subjectAltName }, expected);
  return new HoldfastError("unavailable", `The server is not trusted. ${describeChainError("UNABLE_TO_VERIFY")}`);
}

/** Explains an OpenSSL error code. */
export function describeChainError(code: string): string {
  if (code === "CERT_HAS_EXPIRED") return "The certificate has expired, or the clock of one of the machines is wrong.";
  if (code === "CERT_NOT_YET_VALID") return "The certificate is not valid yet. Check the clocks of both machines.";
  return `The certificate was not issued by this cluster's authority (${code}).`;
}

/**
 * Parses the identity in a certificate's subject alternative name. Holdfast's certificates have exactly one such name.
 */
function identityIn(subjectAltName: string | undefined): PeerIdentity | undefined {
  return subjectAltName?.startsWith("URI:") === true ? identityOfUri(subjectAltName.slice("URI:".length)) : undefined;
}
