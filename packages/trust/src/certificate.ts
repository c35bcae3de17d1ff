import { createHash, sign, type KeyObject } from "node:crypto";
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
import { pemOf } from "./pem.ts";

/** Fields of an X.509 certificate (RFC 5280). */
export interface CertificateInfo {
  /** 16 random bytes. */
  readonly serialNumber: Uint8Array;
  /** Common names. */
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
const serverUsage = "1.3.6.1.5.5.7.3.1";
const clientUsage = "1.3.6.1.5.5.7.3.2";

const ecdsaWithSha256 = (): Der => sequence(objectId("1.2.840.10045.4.3.2"));

/** Creates a certificate in PEM, signed with the issuer's key (ECDSA on P-256). */
export function signCertificate(info: CertificateInfo, issuerKey: KeyObject): string {
  const content = sequence(
    // Version 3 is encoded as 2.
    tagged(0xa0, integer(Buffer.from([2]))),
    integer(info.serialNumber),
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
    extension("2.5.29.14", octetString(keyIdentifier(publicKey))),
    extension("2.5.29.35", sequence(tagged(0x80, keyIdentifier(issuerPublicKey)))),
  ];
}

function extensionsFor(purpose: CertificatePurpose): readonly Der[] {
  // Basic constraints: an authority without further ones below it. Key usage: signs certificates (bit 5).
  const authority = [
    extension("2.5.29.19", sequence(isTrue(), integer(Buffer.from([0]))), { isCritical: true }),
    extension("2.5.29.15", bitString(Buffer.from([0b0000_0100]), 2), { isCritical: true }),
  ];
  // Basic constraints: no authority. Key usage: signs TLS handshakes (bit 0).
  const endEntity = [
    extension("2.5.29.19", sequence(), { isCritical: true }),
    extension("2.5.29.15", bitString(Buffer.from([0b1000_0000]), 7), { isCritical: true }),
  ];
  const usages = (...ids: readonly string[]): Der => extension("2.5.29.37", sequence(...ids.map(objectId)));
  const names = (...items: readonly Der[]): Der => extension("2.5.29.17", sequence(...items));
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
 * Limits an authority to these hosts and their subdomains (RFC 5280, 4.2.1.10). A kind of name that is not listed would be
 * unlimited, so the list always has a name and an address that nobody uses.
 */
function nameConstraints(hosts: readonly string[]): Der {
  const subtrees = [...hosts, "invalid", "0.0.0.0"].map((host) => sequence(hostName(host, [255, 255, 255, 255])));
  return extension("2.5.29.30", sequence(tagged(0xa0, ...subtrees)), { isCritical: true });
}

function hostName(host: string, addressMask: readonly number[]): Der {
  if (!/^[\d.]+$/.test(host)) return tagged(nameTags.dns, Buffer.from(host));
  return tagged(nameTags.address, Buffer.from([...host.split(".").map(Number), ...addressMask]));
}

function extension(id: string, value: Der, { isCritical = false }: { readonly isCritical?: boolean } = {}): Der {
  return sequence(objectId(id), ...(isCritical ? [isTrue()] : []), octetString(value));
}

function commonName(name: string): Der {
  return sequence(set(sequence(objectId("2.5.4.3"), utf8String(name))));
}

/** A shortened hash of the key (RFC 7093, 2, method 4). */
function keyIdentifier(publicKey: Uint8Array): Uint8Array {
  return createHash("sha256").update(publicKey).digest().subarray(0, 20);
}

/** A public key in the format of `CertificateInfo`. */
export function spkiOf(key: KeyObject): Uint8Array {
  return new Uint8Array(key.export({ format: "der", type: "spki" }));
}
