/** The files that contain the repository key, encrypted with age for a backup key. */
import { HoldfastError, ignoringInstancesOf, ignoringKinds } from "@holdfast/base";
import type { Target, TransferOptions } from "../target.ts";
import { keyBytes, RepositoryKey } from "./cipher.ts";
import { idOfName } from "./names.ts";
import type { Store, StoredFile } from "./store.ts";

/** The library is loaded on first use, because most runs find their key files in place. */
const age = () => import("age-encryption");

/** Without a key file, the whole backup is lost together with the cluster, so each recipient gets two. */
const copiesPerRecipient = 2;

/** Returns a function that encrypts for a recipient. Throws `invalidArgument` if it is not an age public key. */
export async function encrypterFor(recipient: string): Promise<(content: Uint8Array) => Promise<Uint8Array>> {
  const encrypter = new (await age()).Encrypter();
  try {
    encrypter.addRecipient(recipient);
  } catch {
    // The library's error quotes the text, which may be a secret key that was entered by mistake.
    throw new HoldfastError(
      "invalidArgument",
      "The recipient of a backup must be an age public key, which starts with age1.",
    );
  }
  return (content) => encrypter.encrypt(content);
}

/** The name lets a cluster find and verify its key files, although it does not have the backup key. */
function keyFileName(key: RepositoryKey, recipientId: string, content: Uint8Array): string {
  return `keys/${recipientId}-${key.nameFor("key file", content)}.age`;
}

/** Returns the intact key files of one recipient, or of all recipients. */
export async function listIntactKeyFiles(store: Store, recipientId?: string): Promise<StoredFile[]> {
  const intact: StoredFile[] = [];
  for (const file of await store.list("keys")) {
    const content = file.id === (recipientId ?? file.id) ? await store.get(file.name) : "missing";
    if (typeof content !== "string" && file.name === keyFileName(store.key, file.id, content)) intact.push(file);
  }
  return intact;
}

/**
 * Ensures that the target has two intact key files for a recipient, and returns whether it had to write any. Those of
 * earlier recipients are kept.
 */
export async function ensureKeyFiles(store: Store, recipient: string): Promise<boolean> {
  const recipientId = store.key.nameFor("recipient", recipient);
  const missingCount = copiesPerRecipient - (await listIntactKeyFiles(store, recipientId)).length;
  for (let count = 0; count < missingCount; count++) {
    const content = await (await encrypterFor(recipient))(store.key.bytes);
    await store.put(keyFileName(store.key, recipientId, content), [content]);
  }
  return missingCount > 0;
}

/**
 * Returns the key of the repository with this id. `backupKey` is the text of a key file, which may contain several keys.
 * Throws `denied` if none of them is right, and `dataLoss` if the target has no key file.
 */
export async function unlockRepositoryKey(
  target: Target,
  repositoryId: string,
  backupKey: string,
  options: TransferOptions,
): Promise<RepositoryKey> {
  const decrypt = await decrypterFor(backupKey);
  const files = (await target.list("keys", options)).filter(({ name }) => idOfName("keys", name) !== undefined);
  if (files.length === 0)
    throw new HoldfastError(
      "dataLoss",
      `The folder keys is missing from the backup in ${target.description}, so the backup cannot be decrypted. Restore that folder from a copy. If the cluster still exists, its next backup also recreates the folder.`,
    );
  for (const { name } of files) {
    const content = await target.get(name, options).catch(ignoringKinds("dataLoss"));
    const bytes = content && (await decrypt(content));
    const key = bytes?.length === keyBytes ? new RepositoryKey(bytes) : undefined;
    if (key?.repositoryId === repositoryId) return key;
  }
  throw new HoldfastError(
    "denied",
    `This backup key does not decrypt the backup in ${target.description}. Nothing was changed. Use the backup key of the cluster that created the backup.`,
  );
}

/** Returns a function that decrypts a key file, or returns undefined if the file is damaged or for another key. */
async function decrypterFor(backupKey: string): Promise<(file: Uint8Array) => Promise<Uint8Array | undefined>> {
  const decrypter = new (await age()).Decrypter();
  try {
    for (const identity of backupKey.match(/\bAGE-SECRET-KEY-[\w-]+/g) ?? [""]) decrypter.addIdentity(identity);
  } catch {
    // The library's error quotes the secret key, so it must not be kept as the cause.
    const message = "The backup key is damaged, or is not a backup key. A backup key starts with AGE-SECRET-KEY-.";
    throw new HoldfastError("denied", message);
  }
  // The library throws plain errors for both cases.
  return (file) => decrypter.decrypt(file).catch(ignoringInstancesOf(Error));
}
