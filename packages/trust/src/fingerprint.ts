import { createHash } from "node:crypto";
import { derOf } from "./pem.ts";

/** Returns the SHA-256 hash of an authority's certificate as 64 hex digits. Join tokens contain the first 32 digits. */
export function fingerprintOf(authorityPem: string): string {
  return createHash("sha256").update(derOf(authorityPem)).digest("hex");
}
