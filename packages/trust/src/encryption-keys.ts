import { hkdfSync } from "node:crypto";
import { pemBlock } from "./pem.ts";

const keyBytes = 32;

/**
 * Derives the keys that gateways use to encrypt secrets they need to read later, such as the seeds of authenticator
 * apps. The keys are never stored in the log, and every master derives the same keys. The first key encrypts new data.
 * The other keys only decrypt, so that older data stays readable after the cluster gets a new secret or an authority.
 * The list is empty if the cluster has no secrets.
 */
export function deriveEncryptionKeys(secrets: {
  /** The content of the file that `holdfast admin new-encryption-key` writes: one secret per line, newest first. */
  readonly added?: string;
  /** The content of the authority's file, or "" if the cluster has no authority. */
  readonly authority: string;
  /** The join secret, or "" if the cluster has none. */
  readonly joinSecret: string;
}): readonly Uint8Array[] {
  const added = (secrets.added ?? "").split("\n").map((line) => line.trim());
  return [...added, pemBlock(secrets.authority, "PRIVATE KEY") ?? "", secrets.joinSecret]
    .filter((secret) => secret !== "")
    .map((secret) => new Uint8Array(hkdfSync("sha256", secret, "", "holdfast sealing key 1", keyBytes)));
}
