import { connect, type DetailedPeerCertificate } from "node:tls";
import {
  assert,
  errorCodeOf,
  errorMessageOf,
  HoldfastError,
  ok,
  refused,
  secondMs,
  splitAddress,
  type Result,
} from "@holdfast/base";
import { fingerprintOf } from "../fingerprint.ts";
import { pemOf } from "../pem.ts";

const timeoutMs = 5_000;
/** Maximum length of a certificate chain; ours have two certificates. */
const chainMax = 4;

/**
 * Fetches the cluster authority's certificate from a master. The certificate is accepted only if its fingerprint begins
 * with `fingerprint`, which must have at least 32 hex digits. Throws `denied` if the masters belong to another cluster
 * or somebody is intercepting the connection. Can also throw `unavailable`.
 */
export async function fetchAuthority(masterAddresses: readonly string[], fingerprint: string): Promise<string> {
  assert(fingerprint.length >= 32, "a fingerprint has at least 128 bits");
  const failures: string[] = [];
  for (const address of masterAddresses) {
    const chain = await fetchChain(address);
    if (!chain.ok) {
      failures.push(chain.error);
      continue;
    }
    const authority = chain.value.find((pem) => fingerprintOf(pem).startsWith(fingerprint));
    if (authority !== undefined) return authority;
  }
  const masters = masterAddresses.join(", ");
  if (failures.length === masterAddresses.length)
    throw new HoldfastError(
      "unavailable",
      `No master could be reached at ${masters} (${failures.join("; ")}). Nothing was changed. ` +
        "Check that the masters are running and that no firewall blocks them, then try again.",
    );
  throw new HoldfastError(
    "denied",
    `The server at ${masters} is not the cluster of the join token, because it has a different certificate authority. Nothing was sent to it. ` +
      "Create a new join token. If the error persists, check whether something is intercepting connections to the masters.",
  );
}

/** Returns the certificates that a server presents, in PEM, or the reason why the connection failed. */
function fetchChain(address: string): Promise<Result<readonly string[], string>> {
  return new Promise((resolve) => {
    // Accept any certificate here; the caller checks the fingerprint.
    const socket = connect({ ...splitAddress(address), rejectUnauthorized: false, ALPNProtocols: ["h2"] });
    const end = (outcome: Result<readonly string[], string>): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.setTimeout(timeoutMs, () => end(refused(`no response within ${timeoutMs / secondMs} seconds`)));
    // When a host name has several addresses, Node.js reports an AggregateError that has a code but no message.
    socket.on("error", (error) => end(refused(errorCodeOf(error) ?? errorMessageOf(error))));
    socket.on("secureConnect", () => end(ok(readChain(socket.getPeerCertificate(true)))));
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
