import { toHex } from "@holdfast/base";

/** Without the browser's own hash function, data is hashed in steps of this size, so that the page stays responsive. */
const hashStepBytes = 256 * 1024;

/**
 * Returns the SHA-256 hash in hex. Browsers provide hashing only over HTTPS and on localhost, so a library is used
 * elsewhere.
 */
export async function sha256Of(bytes: ArrayBuffer): Promise<string> {
  if (isSecureContext) return toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)));
  const { sha256 } = await import("@noble/hashes/sha2.js");
  if (bytes.byteLength <= hashStepBytes) return toHex(sha256(new Uint8Array(bytes)));
  return hashInSteps(sha256.create(), new Blob([bytes]));
}

/** Returns the BLAKE3 hash in hex. */
export async function blake3Of(body: Blob): Promise<string> {
  const { blake3 } = await import("@noble/hashes/blake3.js");
  return hashInSteps(blake3.create(), body);
}

async function hashInSteps(hash: { update(bytes: Uint8Array): unknown; digest(): Uint8Array }, body: Blob) {
  for (let offset = 0; offset < body.size; offset += hashStepBytes)
    hash.update(new Uint8Array(await body.slice(offset, offset + hashStepBytes).arrayBuffer()));
  return toHex(hash.digest());
}
