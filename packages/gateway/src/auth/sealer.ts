import { createCipheriv, createDecipheriv, createHash, createHmac } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { concatBytes, encodeUtf8, equalBytes, HoldfastError, plainBytes } from "@holdfast/base";
import { GetSealingKeysRequestSchema } from "@holdfast/proto/master/v1/master";
import type { Random } from "@holdfast/runtime";
import type { Masters } from "../fs/ports.ts";

const keyIdBytes = 4;
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Protects what the log may not hold in clear, with keys of the cluster that are not in the log. `purpose` separates uses:
 * what was made for one is worthless for another. Errors of all methods: unavailable, and precondition if the cluster has
 * no secret.
 */
export interface Sealer {
  /** Encrypts with AES-256-GCM. The result is 32 bytes longer. */
  seal(purpose: string, clear: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /**
   * Decrypts what a client brings back. Only the newest key counts, because an older one may be stolen. Errors: precondition
   * if it is damaged, or was sealed with another key or for another purpose.
   */
  open(purpose: string, sealed: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /** Decrypts what the masters have stored, with any key. Errors: the same. */
  openStored(purpose: string, sealed: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /** Whether it was sealed with the newest key. */
  isCurrent(sealed: Uint8Array, signal: AbortSignal): Promise<boolean>;
  /** Returns 32 bytes, HMAC-SHA-256. For what is too short to be stored as a plain hash, such as six digits. */
  mac(purpose: string, parts: readonly (string | Uint8Array)[], signal: AbortSignal): Promise<Uint8Array>;
}

interface SealingKey {
  /** The first bytes of its SHA-256, at the beginning of everything that was sealed with it. */
  readonly id: Uint8Array;
  readonly key: Uint8Array;
}

/** Implements `Sealer` with keys that the masters give to gateways. They are asked once. */
export function createSealer({ queries }: Pick<Masters, "queries">, random: Random): Sealer {
  let known: readonly SealingKey[] = [];
  const keys = async (signal: AbortSignal): Promise<readonly SealingKey[]> => {
    if (known.length > 0) return known;
    const answer = await queries.getSealingKeys(create(GetSealingKeysRequestSchema), { signal });
    known = answer.keys.map((key) => ({ id: sha256(key).subarray(0, keyIdBytes), key }));
    return known;
  };
  const newest = async (signal: AbortSignal): Promise<SealingKey> => {
    const [key] = await keys(signal);
    if (key === undefined) throw unreadable();
    return key;
  };
  return {
    async seal(purpose, clear, signal) {
      const { id, key } = await newest(signal);
      const nonce = random.bytes(nonceBytes);
      const cipher = createCipheriv("aes-256-gcm", key, nonce).setAAD(encodeUtf8(purpose));
      const encrypted = concatBytes([plainBytes(cipher.update(clear)), plainBytes(cipher.final())]);
      return concatBytes([id, nonce, encrypted, plainBytes(cipher.getAuthTag())]);
    },

    open: async (purpose, sealed, signal) => decrypt([await newest(signal)], purpose, sealed),
    openStored: async (purpose, sealed, signal) => decrypt(await keys(signal), purpose, sealed),
    isCurrent: async (sealed, signal) => isSealedWith(await newest(signal), sealed),

    async mac(purpose, parts, signal) {
      const { key } = await newest(signal);
      const mac = createHmac("sha256", key);
      // With their lengths, so that no two lists of parts give the same bytes.
      for (const part of [purpose, ...parts]) {
        const bytes = typeof part === "string" ? encodeUtf8(part) : part;
        mac.update(`${bytes.length}:`).update(bytes);
      }
      return plainBytes(mac.digest());
    },
  };
}

function isSealedWith({ id }: SealingKey, sealed: Uint8Array): boolean {
  return equalBytes(id, sealed.subarray(0, keyIdBytes));
}

function decrypt(keys: readonly SealingKey[], purpose: string, sealed: Uint8Array): Uint8Array {
  const found = keys.find((key) => isSealedWith(key, sealed));
  if (found === undefined || sealed.length < keyIdBytes + nonceBytes + tagBytes) throw unreadable();
  const nonce = sealed.subarray(keyIdBytes, keyIdBytes + nonceBytes);
  const decipher = createDecipheriv("aes-256-gcm", found.key, nonce)
    .setAAD(encodeUtf8(purpose))
    .setAuthTag(sealed.subarray(-tagBytes));
  const encrypted = sealed.subarray(keyIdBytes + nonceBytes, -tagBytes);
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
  const message =
    "What was stored can't be read with this cluster's keys. Nothing was changed. Set it up again, or restore the files authority.pem and sealing.keys.";
  return new HoldfastError("precondition", message, { cause });
}
