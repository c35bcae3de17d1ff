import { createPublicKey, sign, verify, type KeyObject } from "node:crypto";
import { uriOfIdentity, type PeerIdentity } from "@holdfast/rpc";
import { generateKeys, spkiOf } from "./certificate.ts";
import { pemOfKey } from "./pem.ts";

export interface CertificateRequest {
  /** SubjectPublicKeyInfo in DER. */
  readonly publicKey: Uint8Array;
  /**
   * Signature over identity and public key (`IssueCertificateRequest.proof`). It proves that the sender has the private
   * key.
   */
  readonly proof: Uint8Array;
}

/**
 * Creates a key pair and a certificate request for it. The private key (PKCS #8 in PEM) must never be sent to another
 * process.
 */
export function createCertificateRequest(identity: PeerIdentity): CertificateRequest & { readonly privateKey: string } {
  const keys = generateKeys();
  const publicKey = spkiOf(keys.publicKey);
  const proof = new Uint8Array(sign("sha256", statement(identity, publicKey), keys.privateKey));
  return { publicKey, proof, privateKey: pemOfKey(keys.privateKey) };
}

/** Verifies a request. Returns its public key, or undefined if the key or the proof is wrong. */
export function provenKey({ publicKey, proof }: CertificateRequest, identity: PeerIdentity): KeyObject | undefined {
  try {
    const key = createPublicKey({ key: Buffer.from(publicKey), format: "der", type: "spki" });
    const isOurKind = key.asymmetricKeyType === "ec" && key.asymmetricKeyDetails?.namedCurve === "prime256v1";
    return isOurKind && verify("sha256", statement(identity, publicKey), key, proof) ? key : undefined;
  } catch {
    // Malformed key.
    return undefined;
  }
}

function statement(identity: PeerIdentity, publicKey: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`${uriOfIdentity(identity)}\0`, "ascii"), publicKey]);
}
