import { open, readFile } from "node:fs/promises";
import { ReadableStream as NodeStream } from "node:stream/web";
import { HoldfastError } from "@holdfast/base";

/** The library is loaded on first use, so that masters start faster. */
const age = () => import("age-encryption");

const otherBackups = "another backup. Every machine keeps several in the backups folder inside its data folder.";

const streamOf = (source: AsyncIterable<Uint8Array>) => NodeStream.from(source) as ReadableStream<Uint8Array>;

/** Implements `BackupPorts.encrypt` in the format of age (age-encryption.org/v1). */
export async function* encryptBackup(
  recipient: string,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const encrypter = new (await age()).Encrypter();
  try {
    encrypter.addRecipient(recipient);
  } catch (cause) {
    throw new HoldfastError(
      "invalidArgument",
      "The recipient of a backup must be an age public key, which starts with age1.",
      { cause },
    );
  }
  yield* await encrypter.encrypt(streamOf(content));
}

/**
 * Decrypts a backup. Throws `denied` if the key is wrong, and `dataLoss` if the backup was modified or truncated.
 * Errors from opening the files are passed on.
 */
export async function* decryptBackup(file: string, keyFile: string): AsyncGenerator<Uint8Array> {
  const decrypter = new (await age()).Decrypter();
  const [key = ""] = /^AGE-SECRET-KEY-\S+/m.exec(await readFile(keyFile, "utf8")) ?? [];
  try {
    decrypter.addIdentity(key);
  } catch {
    // The library's error quotes the secret key, so it must not be kept as the cause.
    const message = `${keyFile} is not a backup key, or is damaged. Specify a copy of the key with --restore-key-file.`;
    throw new HoldfastError("denied", message);
  }
  await using backup = await open(file);
  const source = streamOf(backup.createReadStream());
  let content: ReadableStream<Uint8Array>;
  try {
    content = await decrypter.decrypt(source);
  } catch (cause) {
    const message = `${keyFile} is not the key for ${file}, or the backup is damaged. Specify the right key with --restore-key-file (for automatic backups, use your copy of backup.key), or restore ${otherBackups}`;
    throw new HoldfastError("denied", message, { cause });
  }
  try {
    yield* content;
  } catch (cause) {
    throw new HoldfastError("dataLoss", `${file} is damaged or incomplete. Restore ${otherBackups}`, { cause });
  }
}
