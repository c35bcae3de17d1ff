import { toHex } from "@holdfast/base";

/** Without the browser's own hash function, data is hashed in steps of this size, so that the page stays responsive. */
const hashStepBytes = 256 * 1024;

/**
 * Returns the SHA-256 hash in hex. Browsers provide hashing only over HTTPS and on localhost, so a library is used
 * elsewhere.
 */
export async function sha256Of(body: Blob): Promise<string> {
  if (isSecureContext) return toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", await body.arrayBuffer())));
  const { sha256 } = await import("@noble/hashes/sha2.js");
  const hash = sha256.create();
  for (let offset = 0; offset < body.size; offset += hashStepBytes)
    hash.update(new Uint8Array(await body.slice(offset, offset + hashStepBytes).arrayBuffer()));
  return toHex(hash.digest());
}
