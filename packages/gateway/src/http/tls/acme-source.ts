import { join } from "node:path";
import { HoldfastError } from "@holdfast/base";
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
  /** Gets the answers to open http-01 challenges, by path. The caller serves them on port 80. */
  readonly challenges: Map<string, string>;
}

const timeoutMs = 10_000;
// By default the package tries for 75 s, and a silent authority is waited for without end.
const retries = (acme.axios.defaults as unknown as { readonly acmeSettings: object }).acmeSettings;
Object.assign(retries, { retryMaxAttempts: 1, retryDefaultDelay: 1 });
acme.axios.defaults.timeout = timeoutMs;

/**
 * Orders certificates by ACME. At the start a stored one is used however old it is, so that the Drive does not depend on the
 * authority. Errors: invalidArgument, which no supervisor answers with a restart: authorities limit failed orders.
 */
export function createAcmeSource(options: AcmeOptions, { clock, logger }: CertificatePorts): CertificateSource {
  // A folder for each authority, so that a certificate from a trial is not kept for real use.
  const directory = join(options.directory, new URL(options.url).hostname);
  const file = join(directory, "certificate.pem");
  const obtain = (): Promise<string> => order({ ...options, directory });
  return {
    // Let's Encrypt allows five failed validations an hour (letsencrypt.org/docs/rate-limits).
    intervalMs: 3_600_000,
    async next(current) {
      if (current === undefined) {
        const stored = pairOf(await saveFile(file, obtain));
        if (checkCertificate(stored) === undefined) return stored;
      } else if (!isRenewalDue(current, clock.wallMs())) return current;
      const text = await obtain();
      // On a full disk it is served all the same. Ordering again every hour would use up the authority's limit.
      await writeFileDurably(file, text).catch(({ message }: Error) =>
        logger.warn("gateway.certificate_not_stored", { reason: message }),
      );
      return pairOf(text);
    },
  };
}

/** Key and chain share a file, so that a power cut can't leave one of them new and the other old. */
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
    // For an account that exists, `auto` would send an update without changes, which an authority may refuse.
    // If there is none yet this question fails, and `auto` makes one.
    await client.createAccount({ onlyReturnExisting: true }).catch((thrown: unknown) => {
      if (thrown instanceof TypeError) throw thrown;
    });
    const chain = await client.auto({
      csr,
      termsOfServiceAgreed: true,
      challengePriority: ["http-01"],
      // Many home routers don't lead from inside to their own public address.
      skipChallengeVerification: true,
      challengeCreateFn: async (_authorization, challenge, answer) => challenges.set(pathOf(challenge), answer),
      challengeRemoveFn: async (_authorization, challenge) => challenges.delete(pathOf(challenge)),
    });
    await spareCopies.protect(accountFile);
    return key + chain;
  } catch (cause) {
    const message = `No certificate for ${hosts.join(" and ")} could be had from ${url}. ${await explain(cause, url)}`;
    throw new HoldfastError("invalidArgument", message, { cause });
  }
}

async function explain(thrown: unknown, url: string): Promise<string> {
  if (!(thrown instanceof TypeError)) {
    const advice = "The name must lead to this machine, and port 80 to --http-port (docs/operations/https.md).";
    return `It says: ${(thrown as Error).message}. ${advice}`;
  }
  // The package turns every network error into the same TypeError, so one more request has to find the reason.
  const reason = await fetch(url, { method: "HEAD", signal: AbortSignal.timeout(timeoutMs) }).then(
    () => "the connection broke",
    ({ cause, message }: Error) => (cause as NodeJS.ErrnoException | undefined)?.code ?? message,
  );
  return `It cannot be reached: ${reason}.`;
}
