import { createPrivateKey, generateKeyPairSync, randomBytes, X509Certificate, type KeyObject } from "node:crypto";
import { certificateLifetimeMs } from "./authority.ts";
import { signCertificate, spkiOf } from "./certificate.ts";

const dayMs = 24 * 3_600_000;
const authorityLifetimeMs = 30 * 365 * dayMs;

/**
 * Creates an authority that people can trust in their browsers: it can vouch only for `hosts` (DNS names or IPv4
 * addresses). Returns its certificate and private key in PEM.
 */
export function createSiteAuthority(hosts: readonly string[], nowMs: number): string {
  const keys = generateKeyPairSync("ec", { namedCurve: "P-256" });
  // A common name has at most 64 characters.
  const name = `Holdfast at ${hosts[0]}`.slice(0, 64);
  const certificate = signCertificate(
    {
      serialNumber: randomBytes(16),
      issuer: name,
      subject: name,
      notBeforeMs: 0,
      notAfterMs: nowMs + authorityLifetimeMs,
      purpose: { kind: "siteAuthority", hosts },
      publicKey: spkiOf(keys.publicKey),
      issuerPublicKey: spkiOf(keys.publicKey),
    },
    keys.privateKey,
  );
  return certificate + pemOfKey(keys.privateKey);
}

/** Returns a new key and its certificate for a web server, in PEM. `authority` is a result of `createSiteAuthority`. */
export function issueSiteCertificate(
  authority: string,
  hosts: readonly string[],
  nowMs: number,
): { readonly certificate: string; readonly key: string } {
  const issuer = new X509Certificate(authority);
  const keys = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const certificate = signCertificate(
    {
      serialNumber: randomBytes(16),
      issuer: issuer.subject.replace("CN=", ""),
      subject: "Holdfast",
      // Not from 1970 as inside the cluster: Apple's systems refuse more than 825 days (support.apple.com/103769).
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

function pemOfKey(key: KeyObject): string {
  return String(key.export({ format: "pem", type: "pkcs8" }));
}
