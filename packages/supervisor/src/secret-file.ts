import { randomBytes } from "node:crypto";
import { HoldfastError } from "@holdfast/base";
import { saveFile, writeFileDurably } from "@holdfast/runtime/node";

const secretPattern = /^[0-9a-f]{64}$/;

/** Returns 64 random hex digits. */
export const newSecret = (): string => randomBytes(32).toString("hex");

/**
 * Returns the secret in a file. The first call creates the file with 64 random hex digits, and makes it readable only
 * by this user. If the file has any other content, it is left unchanged and `precondition` is thrown.
 */
export async function saveSecretFile(file: string): Promise<string> {
  const text = await saveFile(file, () => `${newSecret()}\n`);
  if (secretPattern.test(text.trim())) return text.trim();
  throw new HoldfastError(
    "precondition",
    `${file} does not contain a valid secret. Nothing was changed. Restore the file, or delete it to create a new secret.`,
  );
}

/** Durably replaces the secret in a file with a new secret, and returns it. */
export async function writeSecretFile(file: string): Promise<string> {
  const secret = newSecret();
  await writeFileDurably(file, `${secret}\n`);
  return secret;
}
