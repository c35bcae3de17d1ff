import type { PeerIdentity } from "@holdfast/rpc";
import type { TlsCredentials } from "@holdfast/rpc/node";
import type { CertificateAuthority } from "./authority.ts";
import { createCertificateRequest } from "./certificate-request.ts";

/**
 * Issues a key and a certificate for a process that holds the authority's private key. The authority's certificate is
 * appended, so that a new node can check it against the fingerprint in the node's join token.
 */
export function issueOwnCredentials(
  authority: CertificateAuthority,
  identity: PeerIdentity,
  nowMs: number,
): TlsCredentials {
  const { privateKey, ...request } = createCertificateRequest(identity);
  const certificate = authority.issue(request, identity, nowMs);
  return {
    authority: authority.certificate,
    own: { certificate: certificate + authority.certificate, privateKey },
  };
}
