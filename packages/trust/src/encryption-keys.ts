import { hkdfSync } from "node:crypto";
import { pemBlock } from "./pem.ts";

const keyBytes = 32;

/**
 * Derives the keys with which gateways encrypt what must be readable later, such as the seeds of authenticator apps. They
 * are never in the log, and every master derives the same ones. The first one encrypts, the others only decrypt: a
 * cluster that got an authority later still reads what it encrypted before. Empty if there is no secret at all.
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
