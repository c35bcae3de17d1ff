import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { dayMs, errorCodeOf, errorMessageOf, HoldfastError, hourMs } from "@holdfast/base";
import { saveFile, spareCopies, writeFileDurably } from "@holdfast/runtime/node";
import acme from "acme-client";
import {
  checkCertificate,
  isRenewalDue,
  type CertificatePorts,
  type CertificateSource,
  type ServerCertificate,
} from "./served-certificate.ts";

export interface AcmeOptions {
  /** The authority's ACME directory (RFC 8555, 7.1.1). */
  readonly url: string;
  readonly hosts: readonly string[];
  /** Folder for the account's key and the certificate. */
  readonly directory: string;
  /**
   * The responses to pending http-01 challenges, by URL path. The ACME source fills the map, and the caller serves the
   * responses on port 80.
   */
  readonly challenges: Map<string, string>;
}

const timeoutMs = 10_000;
// By default, `acme-client` retries for 75 s and waits forever for an authority that does not answer.
const retries = (acme.axios.defaults as unknown as { readonly acmeSettings: object }).acmeSettings;
Object.assign(retries, { retryMaxAttempts: 1, retryDefaultDelay: 1 });
acme.axios.defaults.timeout = timeoutMs;

/**
 * Orders certificates with ACME. At startup, a stored certificate is used regardless of its age, so that the gateway
 * can start while the certificate authority is offline. Failures are thrown as `invalidArgument`, so that the
 * supervisor does not restart the gateway. This matters because authorities limit the number of failed orders.
 */
export function createAcmeSource(options: AcmeOptions, { clock, logger, isCopy }: CertificatePorts): CertificateSource {
  // Each certificate authority has its own folder, so that a certificate from a staging authority is not reused after
  // switching to the production authority.
  const directory = join(options.directory, new URL(options.url).hostname);
  const file = join(directory, "certificate.pem");
  const obtain = (): Promise<string> => order({ ...options, directory });
  return {
    // Let's Encrypt allows five failed validations an hour (letsencrypt.org/docs/rate-limits).
    intervalMs: hourMs,
    async next(current) {
      if (current === undefined) {
        const stored = pairOf(await saveFile(file, obtain));
        if (checkCertificate(stored) === undefined) return stored;
      } else if (!isRenewalDue(current, clock.wallMs())) return current;
      else if (!expiresSoon(current, clock.wallMs()) && (await isCopy?.()) === true) return current;
      const text = await obtain();
      // If the disk is full and the certificate cannot be saved, it is still served from memory, because ordering
      // another certificate every hour would exhaust the authority's rate limit.
      await writeFileDurably(file, text).catch(({ message }: Error) =>
        logger.warn("gateway.certificate_not_stored", { reason: message }),
      );
      return pairOf(text);
    },
  };
}

/**
 * Whether even a copy of the cluster renews a certificate. The failed orders of a copy count against the original's rate
 * limit, but an expired certificate would lock out the administrator of a server that has only moved.
 */
function expiresSoon({ certificate }: ServerCertificate, nowMs: number): boolean {
  return new X509Certificate(certificate).validToDate.getTime() - nowMs < 3 * dayMs;
}

/** Splits the stored text. The key and the chain share one file, so that a power cut cannot leave them mismatched. */
function pairOf(text: string): ServerCertificate {
  const chainStart = text.indexOf("-----BEGIN CERTIFICATE");
  return { key: text.slice(0, chainStart), certificate: text.slice(chainStart) };
}

async function order({ url, hosts, directory, challenges }: AcmeOptions): Promise<string> {
  const createKey = async (): Promise<string> => String(await acme.crypto.createPrivateEcdsaKey());
  const accountFile = join(directory, "account.pem");
  await spareCopies.repair(accountFile);
  const accountKey = await saveFile(accountFile, createKey);
  const key = await createKey();
  const pathOf = ({ token }: { readonly token: string }): string => `/.well-known/acme-challenge/${token}`;
  try {
    const [, csr] = await acme.crypto.createCsr({ altNames: [...hosts] }, key);
    const client = new acme.Client({ directoryUrl: url, accountKey, backoffMin: 500, backoffMax: 8000 });
    // Look up the account first. Otherwise, `auto` would send an empty update for an existing account, and an authority
    // may refuse that update. If the account does not exist, the lookup fails and `auto` creates the account. Only a
    // network error (a `TypeError`) is fatal.
    await client.createAccount({ onlyReturnExisting: true }).catch((thrown: unknown) => {
      if (thrown instanceof TypeError) throw thrown;
    });
    const chain = await client.auto({
      csr,
      termsOfServiceAgreed: true,
      challengePriority: ["http-01"],
      // Do not check the challenge from this machine first, because many home routers do not let a machine on the local
      // network reach the router's public address.
      skipChallengeVerification: true,
      challengeCreateFn: async (_authorization, challenge, answer) => challenges.set(pathOf(challenge), answer),
      challengeRemoveFn: async (_authorization, challenge) => challenges.delete(pathOf(challenge)),
    });
    await spareCopies.protect(accountFile);
    return key + chain;
  } catch (cause) {
    const message = `Could not obtain a certificate for ${hosts.join(" and ")} from ${url}. ${await explain(cause, url)}`;
    throw new HoldfastError("invalidArgument", message, { cause });
  }
}

async function explain(thrown: unknown, url: string): Promise<string> {
  if (!(thrown instanceof TypeError)) {
    const advice =
      "Check that the domain name points to this machine and that port 80 is forwarded to --http-port. See /help/administration/set-up-https in the web app.";
    return `The certificate authority reported: ${errorMessageOf(thrown)}. ${advice}`;
  }
  // `acme-client` turns every network error into the same TypeError, so another request is needed to find the cause.
  const reason = await fetch(url, { method: "HEAD", signal: AbortSignal.timeout(timeoutMs) }).then(
    () => "the connection was lost",
    ({ cause, message }: Error) => errorCodeOf(cause) ?? message,
  );
  return `The certificate authority cannot be reached: ${reason}.`;
}
