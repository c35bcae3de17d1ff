import { createPrivateKey, X509Certificate } from "node:crypto";
import { dayMs } from "@holdfast/base";
import { certificateLifetimeMs } from "./authority.ts";
import { createSelfSigned, generateKeys, signCertificate, spkiOf } from "./certificate.ts";
import { pemOfKey } from "./pem.ts";

const authorityLifetimeMs = 30 * 365 * dayMs;

/**
 * Creates a certificate authority that is safe to trust in a browser, because it can vouch only for `hosts` (DNS names
 * or IPv4 addresses). Returns the authority's certificate and private key in PEM format.
 */
export function createSiteAuthority(hosts: readonly string[], nowMs: number): string {
  // A common name has at most 64 characters.
  const name = `Holdfast at ${hosts[0]}`.slice(0, 64);
  return createSelfSigned(name, { kind: "siteAuthority", hosts }, nowMs + authorityLifetimeMs);
}

/** Returns a new key and its certificate for a web server, in PEM. `authority` is a result of `createSiteAuthority`. */
export function issueSiteCertificate(
  authority: string,
  hosts: readonly string[],
  nowMs: number,
): { readonly certificate: string; readonly key: string } {
  const issuer = new X509Certificate(authority);
  const keys = generateKeys();
  const certificate = signCertificate(
    {
      issuer: issuer.subject.replace("CN=", ""),
      subject: "Holdfast",
      // The start date cannot be 1970, because Apple's systems reject certificates that are valid for more than 825
      // days (support.apple.com/103769).
      notBeforeMs: nowMs - dayMs,
      notAfterMs: nowMs + certificateLifetimeMs,
      purpose: { kind: "site", hosts },
      publicKey: spkiOf(keys.publicKey),
      issuerPublicKey: spkiOf(issuer.publicKey),
    },
    createPrivateKey(authority),
  );
  return { certificate, key: pemOfKey(keys.privateKey) };
}
