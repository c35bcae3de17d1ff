import { createHash, generateKeyPairSync, randomBytes, sign, type KeyObject } from "node:crypto";
import {
  bitString,
  integer,
  isTrue,
  objectId,
  octetString,
  sequence,
  set,
  tagged,
  time,
  utf8String,
  type Der,
} from "./der.ts";
import { pemOf, pemOfKey } from "./pem.ts";

/** Fields of an X.509 certificate (RFC 5280). */
export interface CertificateInfo {
  /** The common names of the issuer and the subject. */
  readonly issuer: string;
  readonly subject: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** SubjectPublicKeyInfo in DER. */
  readonly publicKey: Uint8Array;
  /** The issuer's key in the same format. */
  readonly issuerPublicKey: Uint8Array;
  readonly purpose: CertificatePurpose;
}

/** What a certificate may be used for. Hosts are DNS names or IPv4 addresses. */
export type CertificatePurpose =
  | { readonly kind: "clusterAuthority" }
  | { readonly kind: "process"; readonly uri: string }
  | { readonly kind: "siteAuthority"; readonly hosts: readonly string[] }
  | { readonly kind: "site"; readonly hosts: readonly string[] };

/** Tags of a GeneralName (RFC 5280, 4.2.1.6). */
const nameTags = { dns: 0x82, uri: 0x86, address: 0x87 } as const;
/** Object identifiers from RFC 5280 and RFC 5758. */
const oids = {
  commonName: "2.5.4.3",
  subjectKeyIdentifier: "2.5.29.14",
  keyUsage: "2.5.29.15",
  subjectAltName: "2.5.29.17",
  basicConstraints: "2.5.29.19",
  nameConstraints: "2.5.29.30",
  authorityKeyIdentifier: "2.5.29.35",
  extendedKeyUsage: "2.5.29.37",
  ecdsaWithSha256: "1.2.840.10045.4.3.2",
} as const;
const serverUsage = "1.3.6.1.5.5.7.3.1";
const clientUsage = "1.3.6.1.5.5.7.3.2";
const serialNumberBytes = 16;

const ecdsaWithSha256 = (): Der => sequence(objectId(oids.ecdsaWithSha256));

/** Generates a key pair on P-256, the only curve that Holdfast's certificates use. */
export function generateKeys(): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } {
  return generateKeyPairSync("ec", { namedCurve: "P-256" });
}

/** Creates a key and a self-signed certificate that is valid from 1970 on. Returns the certificate and key in PEM. */
export function createSelfSigned(name: string, purpose: CertificatePurpose, notAfterMs: number): string {
  const keys = generateKeys();
  const publicKey = spkiOf(keys.publicKey);
  const info = { issuer: name, subject: name, notBeforeMs: 0, notAfterMs, purpose, publicKey };
  return signCertificate({ ...info, issuerPublicKey: publicKey }, keys.privateKey) + pemOfKey(keys.privateKey);
}

/** Creates a certificate in PEM, signed with the issuer's key (ECDSA on P-256). */
export function signCertificate(info: CertificateInfo, issuerKey: KeyObject): string {
  const content = sequence(
    // Version 3 is encoded as 2.
    tagged(0xa0, integer(Buffer.from([2]))),
    integer(randomBytes(serialNumberBytes)),
    ecdsaWithSha256(),
    commonName(info.issuer),
    sequence(time(info.notBeforeMs), time(info.notAfterMs)),
    commonName(info.subject),
    info.publicKey,
    tagged(0xa3, sequence(...extensionsOf(info))),
  );
  const signature = sign("sha256", content, issuerKey);
  return pemOf("CERTIFICATE", sequence(content, ecdsaWithSha256(), bitString(signature)));
}

function extensionsOf({ purpose, publicKey, issuerPublicKey }: CertificateInfo): readonly Der[] {
  return [
    ...extensionsFor(purpose),
    extension(oids.subjectKeyIdentifier, octetString(keyIdentifier(publicKey))),
    extension(oids.authorityKeyIdentifier, sequence(tagged(0x80, keyIdentifier(issuerPublicKey)))),
  ];
}

function extensionsFor(purpose: CertificatePurpose): readonly Der[] {
  // An authority may sign certificates (key usage bit 5), but may not have other authorities below it.
  const authority = [
    extension(oids.basicConstraints, sequence(isTrue(), integer(Buffer.from([0]))), { isCritical: true }),
    extension(oids.keyUsage, bitString(Buffer.from([0b0000_0100]), 2), { isCritical: true }),
  ];
  // An end entity is not an authority, and may only sign TLS handshakes (key usage bit 0).
  const endEntity = [
    extension(oids.basicConstraints, sequence(), { isCritical: true }),
    extension(oids.keyUsage, bitString(Buffer.from([0b1000_0000]), 7), { isCritical: true }),
  ];
  const usages = (...ids: readonly string[]): Der => extension(oids.extendedKeyUsage, sequence(...ids.map(objectId)));
  const names = (...items: readonly Der[]): Der => extension(oids.subjectAltName, sequence(...items));
  switch (purpose.kind) {
    case "clusterAuthority":
      return authority;
    case "process":
      return [...endEntity, usages(serverUsage, clientUsage), names(tagged(nameTags.uri, Buffer.from(purpose.uri)))];
    case "siteAuthority":
      return [...authority, usages(serverUsage), nameConstraints(purpose.hosts)];
    case "site":
      return [...endEntity, usages(serverUsage), names(...purpose.hosts.map((host) => hostName(host, [])))];
  }
}

/**
 * Limits an authority to these hosts and their subdomains (RFC 5280, 4.2.1.10). If the list contained no DNS names or
 * no IP addresses, names of that type would be unrestricted. The list therefore always includes a DNS name and an IP
 * address that nobody uses.
 */
function nameConstraints(hosts: readonly string[]): Der {
  const subtrees = [...hosts, "invalid", "0.0.0.0"].map((host) => sequence(hostName(host, [255, 255, 255, 255])));
  return extension(oids.nameConstraints, sequence(tagged(0xa0, ...subtrees)), { isCritical: true });
}

function hostName(host: string, addressMask: readonly number[]): Der {
  if (!/^[\d.]+$/.test(host)) return tagged(nameTags.dns, Buffer.from(host));
  return tagged(nameTags.address, Buffer.from([...host.split(".").map(Number), ...addressMask]));
}

function extension(id: string, value: Der, { isCritical = false }: { readonly isCritical?: boolean } = {}): Der {
  return sequence(objectId(id), ...(isCritical ? [isTrue()] : []), octetString(value));
}

function commonName(name: string): Der {
  return sequence(set(sequence(objectId(oids.commonName), utf8String(name))));
}

/** Identifies a key by the first 160 bits of its SHA-256 hash (see RFC 7093, section 2). */
function keyIdentifier(publicKey: Uint8Array): Uint8Array {
  return createHash("sha256").update(publicKey).digest().subarray(0, 20);
}

/** Exports a public key as SubjectPublicKeyInfo in DER. */
export function spkiOf(key: KeyObject): Uint8Array {
  return new Uint8Array(key.export({ format: "der", type: "spki" }));
}
