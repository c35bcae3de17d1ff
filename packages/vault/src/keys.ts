/** The master keys of a vault, and the key files that protect them. */
import { parseObject } from "@holdfast/base";
import { scryptAsync } from "@noble/hashes/scrypt.js";
import { base32crockford, base64 } from "@scure/base";
import { decoding, rejectingAs, VaultError } from "./errors.ts";

/** Bytes that WebCrypto accepts. */
export type Bytes = Uint8Array<ArrayBuffer>;

/** Returns new bytes from a cryptographically secure source. */
export type RandomBytes = (length: number) => Bytes;

/** The two keys of 32 bytes with which everything in a vault is encrypted. They never change. */
export interface MasterKeys {
  readonly encryptionKey: Bytes;
  readonly macKey: Bytes;
}

/** The key file that the password opens. */
export const keyFileName = "masterkey.cryptomator";
/** The key file that the recovery code opens. Cryptomator accepts it once it has been renamed to `keyFileName`. */
export const recoveryFileName = "masterkey.recovery.cryptomator";

const keyBytes = 32;
const wrappedKeyBytes = keyBytes + 8;
const saltBytes = 16;
/** Since format 8, the version in a key file is this constant, and `vault.cryptomator` has the real one. */
const keyFileVersion = 999;
/** Cryptomator's own settings, which need 32 MiB. */
const scryptDefaults = { scryptCostParam: 2 ** 15, scryptBlockSize: 8 };
/** A key file from somebody else could otherwise exhaust the memory of the tab. */
const scryptBytesMax = 256 * 2 ** 20;
const recoveryCodeBytes = 20;
const hmac = { name: "HMAC", hash: "SHA-256" } as const;

type ScryptSettings = typeof scryptDefaults;

/** Creates the keys for a new vault. */
export function createMasterKeys(random: RandomBytes): MasterKeys {
  return { encryptionKey: random(keyBytes), macKey: random(keyBytes) };
}

/** Returns the text of a key file that `password` opens. To change a password, write a new file for the same keys. */
export async function writeKeyFile(keys: MasterKeys, password: string, random: RandomBytes): Promise<string> {
  const salt = random(saltBytes);
  const wrappingKey = await deriveWrappingKey(password, salt, scryptDefaults);
  const wrap = async (key: Bytes) => {
    const imported = await crypto.subtle.importKey("raw", key, hmac, true, ["sign"]);
    return base64.encode(new Uint8Array(await crypto.subtle.wrapKey("raw", imported, wrappingKey, "AES-KW")));
  };
  const version = new DataView(new ArrayBuffer(4));
  version.setUint32(0, keyFileVersion);
  const macKey = await crypto.subtle.importKey("raw", keys.macKey, hmac, false, ["sign"]);
  const file = {
    version: keyFileVersion,
    scryptSalt: base64.encode(salt),
    ...scryptDefaults,
    primaryMasterKey: await wrap(keys.encryptionKey),
    hmacMasterKey: await wrap(keys.macKey),
    versionMac: base64.encode(new Uint8Array(await crypto.subtle.sign("HMAC", macKey, version))),
  };
  return JSON.stringify(file, undefined, 2);
}

/** Returns the keys in a key file. Problems: `damaged`, `unsupported`, `wrongPassword`. */
export async function unlockKeyFile(text: string, password: string): Promise<MasterKeys> {
  const { scryptSalt, scryptCostParam, scryptBlockSize, primaryMasterKey, hmacMasterKey } = parseObject(text) ?? {};
  const bytesOf = (field: unknown) => decoding("The key file", () => new Uint8Array(base64.decode(field as string)));
  const [salt, wrappedEncryptionKey, wrappedMacKey] = [
    bytesOf(scryptSalt),
    bytesOf(primaryMasterKey),
    bytesOf(hmacMasterKey),
  ];
  if (wrappedEncryptionKey.length !== wrappedKeyBytes || wrappedMacKey.length !== wrappedKeyBytes)
    throw new VaultError("damaged", "A key in the key file has the wrong length.");
  const wrappingKey = await deriveWrappingKey(password, salt, checkScryptSettings(scryptCostParam, scryptBlockSize));
  const unwrap = async (wrapped: Bytes) => {
    const key = await crypto.subtle.unwrapKey("raw", wrapped, wrappingKey, "AES-KW", hmac, true, ["sign"]);
    return new Uint8Array(await crypto.subtle.exportKey("raw", key));
  };
  return {
    encryptionKey: await unwrap(wrappedEncryptionKey).catch(rejectingAs("wrongPassword", "The password is wrong.")),
    // The password has opened the first key, so it is not the cause of a failure here.
    macKey: await unwrap(wrappedMacKey).catch(rejectingAs("damaged", "A key in the key file is damaged.")),
  };
}

function checkScryptSettings(scryptCostParam: unknown, scryptBlockSize: unknown): ScryptSettings {
  const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) > 0;
  if (
    !isCount(scryptCostParam) ||
    !isCount(scryptBlockSize) ||
    scryptCostParam < 2 ||
    Math.log2(scryptCostParam) % 1 !== 0
  )
    throw new VaultError("damaged", "The key file has invalid settings for scrypt.");
  // Besides its table, scrypt needs a few blocks, which matters if they are huge.
  if (128 * Math.max(scryptCostParam, 1024) * scryptBlockSize > scryptBytesMax)
    throw new VaultError("unsupported", "The key file needs more than 256 MiB of memory.");
  return { scryptCostParam, scryptBlockSize };
}

async function deriveWrappingKey(password: string, salt: Bytes, { scryptCostParam, scryptBlockSize }: ScryptSettings) {
  const settings = { N: scryptCostParam, r: scryptBlockSize, p: 1, dkLen: keyBytes };
  const key = await scryptAsync(password.normalize("NFC"), salt, settings);
  return crypto.subtle.importKey("raw", new Uint8Array(key), "AES-KW", false, ["wrapKey", "unwrapKey"]);
}

/** Creates the password of the recovery file: 160 bits as eight groups of four characters, such as "7QXM-…". */
export function createRecoveryCode(random: RandomBytes): string {
  return normaliseRecoveryCode(base32crockford.encode(random(recoveryCodeBytes)));
}

/** Returns a recovery code in the form in which it was created, whatever case, separators and similar letters were typed. */
export function normaliseRecoveryCode(typed: string): string {
  const characters = typed
    .toUpperCase()
    .replaceAll(/[^\dA-Z]/g, "")
    .replaceAll("O", "0")
    .replaceAll(/[IL]/g, "1");
  return characters.replaceAll(/.{4}(?!$)/g, "$&-");
}
