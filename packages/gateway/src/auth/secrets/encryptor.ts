import { createCipheriv, createDecipheriv, createHash, createHmac } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import {
  concatBytes,
  decodeUtf8,
  encodeUtf8,
  equalBytes,
  HoldfastError,
  ignoringPrecondition,
  phrase,
  plainBytes,
} from "@holdfast/base";
import { GetSealingKeysRequestSchema } from "@holdfast/proto/master/v1/sign_in";
import type { Random } from "@holdfast/runtime";
import type { Masters } from "../../fs/ports.ts";

const keyIdBytes = 4;
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Encrypts secrets that must not appear in the log, using cluster keys that are kept outside the log. A ciphertext or
 * MAC is valid only for the `purpose` for which it was created. Every method can throw `unavailable`, or `precondition`
 * if the cluster has no secret. Every `precondition` error has the reason "NoUsableKey".
 */
export interface Encryptor {
  /** Encrypts with AES-256-GCM. The result is 32 bytes longer. */
  encrypt(purpose: string, clear: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /**
   * Decrypts data that a client sends back. Only the newest key is accepted, because older keys may have been stolen.
   * Throws `precondition` if the data is damaged, or was encrypted with another key or for another purpose.
   */
  decrypt(purpose: string, ciphertext: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /**
   * Decrypts data that the masters have stored, using any of the cluster's keys. Throws the same errors as `decrypt`.
   */
  decryptStored(purpose: string, ciphertext: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /** Whether a ciphertext was encrypted with the newest key. */
  isCurrent(ciphertext: Uint8Array, signal: AbortSignal): Promise<boolean>;
  /** Returns an HMAC-SHA-256. Use it for secrets that are too short to be stored as a plain hash, such as codes. */
  mac(purpose: string, parts: readonly (string | Uint8Array)[], signal: AbortSignal): Promise<Uint8Array>;
}

interface EncryptionKey {
  /** The first bytes of the key's SHA-256. Every ciphertext begins with the id of its key. */
  readonly id: Uint8Array;
  readonly key: Uint8Array;
}

/** Implements `Encryptor` with keys that are fetched from the masters on first use. */
export function createEncryptor({ queries }: Pick<Masters, "queries">, random: Random): Encryptor {
  let known: readonly EncryptionKey[] = [];
  const keys = async (signal: AbortSignal): Promise<readonly EncryptionKey[]> => {
    if (known.length > 0) return known;
    const answer = await queries.getSealingKeys(create(GetSealingKeysRequestSchema), { signal });
    known = answer.keys.map((key) => ({ id: sha256(key).subarray(0, keyIdBytes), key }));
    return known;
  };
  const newest = async (signal: AbortSignal): Promise<EncryptionKey> => {
    const [key] = await keys(signal);
    if (key === undefined) throw unreadable();
    return key;
  };
  return {
    async encrypt(purpose, clear, signal) {
      const { id, key } = await newest(signal);
      const nonce = random.bytes(nonceBytes);
      const cipher = createCipheriv("aes-256-gcm", key, nonce).setAAD(encodeUtf8(purpose));
      const encrypted = concatBytes([plainBytes(cipher.update(clear)), plainBytes(cipher.final())]);
      return concatBytes([id, nonce, encrypted, plainBytes(cipher.getAuthTag())]);
    },

    decrypt: async (purpose, ciphertext, signal) => decryptWith([await newest(signal)], purpose, ciphertext),
    decryptStored: async (purpose, ciphertext, signal) => decryptWith(await keys(signal), purpose, ciphertext),
    isCurrent: async (ciphertext, signal) => isEncryptedWith(await newest(signal), ciphertext),

    async mac(purpose, parts, signal) {
      const { key } = await newest(signal);
      const mac = createHmac("sha256", key);
      // Each part is prefixed with its length, so that different lists of parts never produce the same bytes.
      for (const part of [purpose, ...parts]) {
        const bytes = typeof part === "string" ? encodeUtf8(part) : part;
        mac.update(`${bytes.length}:`).update(bytes);
      }
      return plainBytes(mac.digest());
    },
  };
}

/**
 * Encrypts state that a client keeps and sends back later, so that any gateway can handle the client's next request.
 */
export function encryptState(encryptor: Encryptor, purpose: string, state: object, signal: AbortSignal) {
  return encryptor.encrypt(purpose, encodeUtf8(JSON.stringify(state)), signal);
}

/** Reverses `encryptState`. Returns undefined if the ciphertext was not created for this purpose with the newest key. */
export async function decryptState<State>(
  encryptor: Encryptor,
  purpose: string,
  ciphertext: Uint8Array,
  signal: AbortSignal,
): Promise<State | undefined> {
  const clear = await encryptor.decrypt(purpose, ciphertext, signal).catch(ignoringPrecondition("NoUsableKey"));
  // The encryption is authenticated, so only a gateway can have written this JSON.
  return clear && (JSON.parse(decodeUtf8(clear)) as State);
}

function isEncryptedWith({ id }: EncryptionKey, ciphertext: Uint8Array): boolean {
  return equalBytes(id, ciphertext.subarray(0, keyIdBytes));
}

function decryptWith(keys: readonly EncryptionKey[], purpose: string, ciphertext: Uint8Array): Uint8Array {
  const found = keys.find((key) => isEncryptedWith(key, ciphertext));
  if (found === undefined || ciphertext.length < keyIdBytes + nonceBytes + tagBytes) throw unreadable();
  const nonce = ciphertext.subarray(keyIdBytes, keyIdBytes + nonceBytes);
  const decipher = createDecipheriv("aes-256-gcm", found.key, nonce)
    .setAAD(encodeUtf8(purpose))
    .setAuthTag(ciphertext.subarray(-tagBytes));
  const encrypted = ciphertext.subarray(keyIdBytes + nonceBytes, -tagBytes);
  try {
    return concatBytes([plainBytes(decipher.update(encrypted)), plainBytes(decipher.final())]);
  } catch (cause) {
    throw unreadable(cause);
  }
}

function sha256(bytes: Uint8Array): Uint8Array {
  return plainBytes(createHash("sha256").update(bytes).digest());
}

function unreadable(cause?: unknown): HoldfastError {
  const message = phrase(
    "The server cannot decrypt the stored secret. Nothing was changed. Set it up again, or ask your administrator to restore the files authority.pem and sealing.keys.",
  );
  return new HoldfastError("precondition", message, { reason: "NoUsableKey", cause });
}
