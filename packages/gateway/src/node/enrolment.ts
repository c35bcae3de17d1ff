import { readFile } from "node:fs/promises";
import { errorMessageOf, HoldfastError } from "@holdfast/base";
import type { TlsCredentials } from "@holdfast/rpc/node";
import { ClusterTrust, fingerprintOf, keepRenewed } from "@holdfast/trust";
import { enrollWithRetries, type EnrolmentPorts } from "@holdfast/trust/node";

/** The settings that say how a gateway gets its certificate. */
interface EnrolmentSettings {
  readonly name: string;
  readonly clusterId: string;
  /** The path of the authority's certificate, or empty if none is configured. */
  readonly authority: string;
  readonly joinSecretFile: string;
  readonly trustedNetwork: boolean;
}

/** A gateway's certificate within the cluster, which is renewed until `stop` is called. */
export interface Enrolment {
  readonly trust: ClusterTrust;
  /** The fingerprint of the cluster's authority, which join tokens include. */
  readonly authorityFingerprint: string;
  stop(): void;
}

/**
 * Requests a new cluster certificate at every startup, because gateways do not store their certificates. Until a master
 * answers, calls fail with `unavailable`. Returns undefined if the network is trusted and no authority is configured,
 * in which case traffic is not encrypted. Throws `precondition` if the network is untrusted and has no authority, or if
 * a file is unreadable.
 */
export async function openEnrolment(
  { authority: authorityFile, joinSecretFile, clusterId, name, trustedNetwork }: EnrolmentSettings,
  masterAddresses: () => readonly string[],
  ports: EnrolmentPorts,
): Promise<Enrolment | undefined> {
  if (authorityFile === "") {
    if (trustedNetwork) return undefined;
    const message =
      "This gateway has no cluster certificate. Nothing was started. Set --authority and --join-secret-file, " +
      "or use --trusted-network if nobody else has access to this network or this machine.";
    throw new HoldfastError("precondition", message);
  }
  const authority = await readText(authorityFile);
  const credential = (await readText(joinSecretFile)).trim();
  const trust = new ClusterTrust(clusterId);
  const identity = { clusterId, role: "gateway", id: name } as const;
  const obtain = (): Promise<TlsCredentials> =>
    enrollWithRetries({ identity, masterAddresses, credential, credentials: { authority } }, ports);
  obtain().then(
    (credentials) => trust.use(credentials),
    (error: unknown) => ports.logger.error("gateway.refused", { reason: errorMessageOf(error) }),
  );
  const stop = keepRenewed(trust, obtain, ports);
  return { trust, authorityFingerprint: fingerprintOf(authority), stop };
}

async function readText(file: string): Promise<string> {
  return readFile(file, "utf8").catch((cause: unknown) => {
    const message = `${file === "" ? "The join secret file (--join-secret-file)" : file} cannot be read. Nothing was changed.`;
    throw new HoldfastError("precondition", message, { cause });
  });
}
