import { connect, type DetailedPeerCertificate } from "node:tls";
import { assert, HoldfastError, splitAddress } from "@holdfast/base";
import { fingerprintOf } from "../fingerprint.ts";
import { pemOf } from "../pem.ts";

const timeoutMs = 5_000;
/** Maximum length of a certificate chain; ours have two certificates. */
const chainMax = 4;

/**
 * Fetches the certificate of a cluster's authority from a master. It is accepted only if its fingerprint begins with
 * the given hex digits, of which there must be at least 32. Errors: `unavailable`, `denied` (the masters belong to
 * another cluster, or somebody is intercepting the connection).
 */
export async function fetchAuthority(masterAddresses: readonly string[], fingerprint: string): Promise<string> {
  assert(fingerprint.length >= 32, "a fingerprint has at least 128 bits");
  let hasAnyAnswered = false;
  for (const address of masterAddresses) {
    const chain = await chainOf(address);
    const found = chain.find((pem) => fingerprintOf(pem).startsWith(fingerprint));
    if (found !== undefined) return found;
    hasAnyAnswered ||= chain.length > 0;
  }
  const masters = masterAddresses.join(", ");
  if (!hasAnyAnswered)
    throw new HoldfastError(
      "unavailable",
      `No master could be reached at ${masters}. Nothing was changed; check firewalls, and try again.`,
    );
  throw new HoldfastError(
    "denied",
    `What answers at ${masters} is not the cluster of the join token: its authority is another one. Nothing was sent to it. ` +
      "Make a new join token, and look at who is between this machine and the masters.",
  );
}

/** Returns the certificates that a server presents, in PEM; empty if it does not answer. */
function chainOf(address: string): Promise<readonly string[]> {
  return new Promise((resolve) => {
    // Accept any certificate here; the caller checks the fingerprint.
    const socket = connect({ ...splitAddress(address), rejectUnauthorized: false, ALPNProtocols: ["h2"] });
    const end = (chain: readonly string[]): void => {
      socket.destroy();
      resolve(chain);
    };
    socket.setTimeout(timeoutMs, () => end([]));
    socket.on("error", () => end([]));
    socket.on("secureConnect", () => end(readChain(socket.getPeerCertificate(true))));
  });
}

function readChain(leaf: DetailedPeerCertificate): readonly string[] {
  const chain: string[] = [];
  let next: DetailedPeerCertificate | undefined = leaf;
  while (next?.raw !== undefined && chain.length < chainMax) {
    chain.push(pemOf("CERTIFICATE", new Uint8Array(next.raw)));
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate;
  }
  return chain;
}
