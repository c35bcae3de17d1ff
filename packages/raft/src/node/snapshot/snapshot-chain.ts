import { createHash } from "node:crypto";

/** Size of a chain value: a truncated SHA-256. */
const chainBytes = 16;

/**
 * Returns the chain value of a piece, which depends on all earlier pieces. This lets the receiver detect lost,
 * duplicated and reordered pieces.
 */
export function chainOf(previous: Uint8Array, data: Uint8Array): Uint8Array {
  return Uint8Array.from(createHash("sha256").update(previous).update(data).digest().subarray(0, chainBytes));
}
