/** A machine's disk key, and the two ways in which it is encrypted: for a backup key, and with an unlock secret. */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { backupKeyIdOf, HoldfastError } from "@holdfast/base";
import { fscryptKeyIdOf } from "@holdfast/runtime/node";
import { Decrypter, Encrypter, identityToRecipient } from "age-encryption";

const diskKeyBytes = 64;
const secretBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

/** An age key pair. `identity` is the private key. */
export interface BackupKey {
  readonly identity: string;
  readonly recipient: string;
}

/** The disk key, encrypted for every backup key that may unlock the machine. It contains nothing secret. */
export interface KeyRecord {
  /** "folder" if Holdfast gives the key to fscrypt, and "volume" if the administrator uses it for LUKS or ZFS. */
  readonly kind: "folder" | "volume";
  /** See `fscryptKeyIdOf`. It shows whether a decrypted key is the right one. */
  readonly keyId: string;
  /** `ciphertext` is an age file in base64. */
  readonly backupKeys: readonly { readonly id: string; readonly ciphertext: string }[];
}

/** The token that asks the masters for an unlock secret, and the disk key encrypted with that secret. Both are hex. */
export interface TokenSlot {
  readonly token: string;
  readonly ciphertext: string;
}

/** Creates a random disk key, and its record for one backup key. */
export async function createDiskKey(kind: KeyRecord["kind"], recipient: string) {
  const key = randomBytes(diskKeyBytes);
  return { key, record: await withBackupKey({ kind, keyId: fscryptKeyIdOf(key), backupKeys: [] }, key, recipient) };
}

/** Returns a record that the backup key of `recipient` opens too. */
export async function withBackupKey(record: KeyRecord, key: Uint8Array, recipient: string): Promise<KeyRecord> {
  const id = backupKeyIdOf(recipient);
  if (record.backupKeys.some((each) => each.id === id)) return record;
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  const ciphertext = Buffer.from(await encrypter.encrypt(key)).toString("base64");
  return { ...record, backupKeys: [...record.backupKeys, { id, ciphertext }] };
}

/** Decrypts the disk key from any of the records. Throws `denied` if the backup key opens none of them. */
export async function openWithBackupKey(records: readonly KeyRecord[], backupKey: BackupKey): Promise<Uint8Array> {
  for (const { keyId, backupKeys } of records) {
    const found = backupKeys.find(({ id }) => id === backupKeyIdOf(backupKey.recipient));
    const key = found && (await decryptWith(backupKey, Buffer.from(found.ciphertext, "base64")));
    if (key !== undefined && fscryptKeyIdOf(key) === keyId) return key;
  }
  const endings = new Set(records.flatMap(({ backupKeys }) => backupKeys.map(({ id }) => id.slice(-8))));
  throw new HoldfastError(
    "denied",
    `This backup key does not unlock this machine. Nothing was changed. Its public key ends in ${backupKey.recipient.slice(-8)}, but the machine needs the one that ends in ${[...endings].join(" or ")}.`,
  );
}

async function decryptWith({ identity }: BackupKey, file: Uint8Array): Promise<Uint8Array | undefined> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  try {
    return await decrypter.decrypt(file);
  } catch {
    // The library throws a plain error for a wrong key and for a damaged file.
    return undefined;
  }
}

/** Whether a backup key decrypts the header of an age file. `start` must contain the whole header. */
export async function opensHeader({ identity }: BackupKey, start: Uint8Array): Promise<boolean> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  try {
    await decrypter.decryptHeader(start);
    return true;
  } catch {
    // The library throws a plain error for a wrong key and for a damaged file.
    return false;
  }
}

/** Finds the backup key in a text. Returns undefined if there is none, or if its checksum shows a typing mistake. */
export async function parseBackupKey(text: string): Promise<BackupKey | undefined> {
  const identity = /^\s*(AGE-SECRET-KEY-\S+)/im.exec(text)?.[1]?.toUpperCase() ?? "";
  try {
    return { identity, recipient: await identityToRecipient(identity) };
  } catch {
    // The library throws a plain error for a malformed key, and that error quotes the key.
    return undefined;
  }
}

/** Creates a token and an unlock secret. The secret must be sent to the masters and then forgotten. */
export function createTokenSlot(key: Uint8Array): { readonly slot: TokenSlot; readonly secret: Uint8Array } {
  const [token, secret, nonce] = [randomBytes(secretBytes), randomBytes(secretBytes), randomBytes(nonceBytes)];
  const cipher = createCipheriv("aes-256-gcm", secret, nonce);
  const ciphertext = Buffer.concat([nonce, cipher.update(key), cipher.final(), cipher.getAuthTag()]);
  return { slot: { token: token.toString("hex"), ciphertext: ciphertext.toString("hex") }, secret };
}

/** Decrypts the disk key with an unlock secret. Returns undefined if the secret belongs to another slot. */
export function openWithSecret({ ciphertext }: TokenSlot, secret: Uint8Array): Uint8Array | undefined {
  const bytes = Buffer.from(ciphertext, "hex");
  try {
    const nonce = bytes.subarray(0, nonceBytes);
    const decipher = createDecipheriv("aes-256-gcm", secret, nonce, { authTagLength: tagBytes });
    decipher.setAuthTag(bytes.subarray(-tagBytes));
    return Buffer.concat([decipher.update(bytes.subarray(nonceBytes, -tagBytes)), decipher.final()]);
  } catch {
    // The authentication tag does not match.
    return undefined;
  }
}
