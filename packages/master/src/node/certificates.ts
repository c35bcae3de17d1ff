import { readFile } from "node:fs/promises";
import { HoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { TlsCredentials } from "@holdfast/rpc/node";
import type { Clock, Timers } from "@holdfast/runtime";
import {
  ClusterTrust,
  issueOwnCredentials,
  keepRenewed,
  openAuthority,
  type CertificateAuthority,
} from "@holdfast/trust";

/** This master's certificate, and the authority that issues certificates to nodes and gateways. */
export interface Certificates {
  readonly trust: ClusterTrust;
  readonly issuer: CertificateAuthority;
  /** The content of the authority's file, including its private key. */
  readonly authority: string;
  /** Replaces the list of nodes whose requests are refused. The map gives the reason for each node's uuid. */
  readonly refuseNodes: (reasons: ReadonlyMap<string, string>) => void;
  /** Stops renewing this master's certificate. */
  readonly stop: () => void;
}

/**
 * Opens the certificate authority and issues a new certificate for this master, which happens every time the master
 * starts. Returns undefined if there is no authority file, in which case connections are not encrypted. Throws
 * `precondition` if the file cannot be read or is invalid.
 */
export async function openCertificates(
  { clusterId, id }: { readonly clusterId: string; readonly id: number },
  authorityFile: string,
  ports: { readonly clock: Clock; readonly timers: Timers; readonly logger: Logger },
): Promise<Certificates | undefined> {
  if (authorityFile === "") return undefined;
  const text = await readFile(authorityFile, "utf8").catch((cause: unknown) => {
    const message = `The certificate authority file ${authorityFile} can't be read. Check its path and permissions.`;
    throw new HoldfastError("precondition", message, { cause });
  });
  const issuer = openAuthority(text);
  const identity = { clusterId, role: "master", id: String(id) } as const;
  const issueOwn = (): TlsCredentials => issueOwnCredentials(issuer, identity, ports.clock.wallMs());
  const trust = new ClusterTrust(clusterId, issueOwn());
  const stop = keepRenewed(trust, async () => issueOwn(), ports);
  return { trust, issuer, authority: text, refuseNodes: (reasons) => trust.refuse(reasons), stop };
}
