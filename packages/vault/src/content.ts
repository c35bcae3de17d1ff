/**
 * The contents of a file. They consist of a header with the file's own key, and of chunks that are encrypted separately,
 * so that any range can be read without the rest. Each chunk is bound to its position and to the header.
 */
import { rejectingAs, VaultError } from "./errors.ts";
import type { Bytes, MasterKeys, RandomBytes } from "./keys.ts";

const nonceBytes = 12;
const tagBytes = 16;
const reservedBytes = 8;
const contentKeyBytes = 32;

/** The size of the header, which precedes the chunks. */
export const headerBytes = nonceBytes + reservedBytes + contentKeyBytes + tagBytes;
/** The plain size of each chunk except the last. */
export const plainChunkBytes = 32 * 1024;
/** The stored size of each chunk except the last. */
export const storedChunkBytes = nonceBytes + plainChunkBytes + tagBytes;

/** The secrets of one version of a file. A page can send them to a worker, but cannot export the key. */
export interface FileKey {
  readonly key: Awaited<ReturnType<typeof importKey>>;
  readonly headerNonce: Bytes;
}

/** Returns the size that a file has when it is encrypted. */
export function storedSizeOf(plainBytes: number): number {
  return headerBytes + plainBytes + Math.ceil(plainBytes / plainChunkBytes) * (nonceBytes + tagBytes);
}

/** Returns the size that a stored file has when it is decrypted, or undefined if no intact file has that stored size. */
export function plainSizeOf(storedBytes: number): number | undefined {
  const chunksBytes = storedBytes - headerBytes;
  const lastBytes = chunksBytes % storedChunkBytes;
  if (chunksBytes < 0 || (lastBytes > 0 && lastBytes < nonceBytes + tagBytes)) return undefined;
  return chunksBytes - Math.ceil(chunksBytes / storedChunkBytes) * (nonceBytes + tagBytes);
}

/**
 * Returns the stored range that has the chunks of a plain range. Both ends are exclusive, and the stored end can be beyond
 * the end of the file. The plain range begins `skippedBytes` into the result of `decryptChunks`.
 */
export function storedRangeOf(plainStart: number, plainEnd: number) {
  const firstChunk = Math.floor(plainStart / plainChunkBytes);
  return {
    firstChunk,
    start: headerBytes + firstChunk * storedChunkBytes,
    end: headerBytes + Math.ceil(plainEnd / plainChunkBytes) * storedChunkBytes,
    skippedBytes: plainStart - firstChunk * plainChunkBytes,
  };
}

/** Creates the key and the header for a new file, or for a new version of one. */
export async function createHeader(
  keys: MasterKeys,
  random: RandomBytes,
): Promise<FileKey & { readonly header: Bytes }> {
  const [headerNonce, contentKey] = [random(nonceBytes), random(contentKeyBytes)];
  const payload = Uint8Array.of(...new Uint8Array(reservedBytes).fill(0xff), ...contentKey);
  const algorithm = { name: "AES-GCM", iv: headerNonce };
  const encrypted = await crypto.subtle.encrypt(algorithm, await importKey(keys.encryptionKey), payload);
  return {
    key: await importKey(contentKey),
    headerNonce,
    header: Uint8Array.of(...headerNonce, ...new Uint8Array(encrypted)),
  };
}

/** Reads a file's key from its first `headerBytes` bytes. Problems: `damaged`. */
export async function readHeader(keys: MasterKeys, header: Bytes): Promise<FileKey> {
  if (header.length < headerBytes) throw new VaultError("damaged", "The file ends within its header.");
  const headerNonce = header.slice(0, nonceBytes);
  const payload = await crypto.subtle
    .decrypt(
      { name: "AES-GCM", iv: headerNonce },
      await importKey(keys.encryptionKey),
      header.subarray(nonceBytes, headerBytes),
    )
    .catch(rejectingAs("damaged", "The header of the file is damaged, or belongs to another vault."));
  return { key: await importKey(new Uint8Array(payload, reservedBytes)), headerNonce };
}

/**
 * Encrypts consecutive chunks, of which the first has the number `firstChunk`. Only the end of a file may be a partial
 * chunk. Every call uses new nonces, so the same input never gives the same bytes twice.
 */
export async function encryptChunks(
  file: FileKey,
  firstChunk: number,
  plain: Bytes,
  random: RandomBytes,
): Promise<Bytes> {
  const stored = new Uint8Array(storedSizeOf(plain.length) - headerBytes);
  await Promise.all(
    split(plain, plainChunkBytes).map(async (chunk, position) => {
      const nonce = random(nonceBytes);
      const encrypted = await crypto.subtle.encrypt(algorithmOf(file, firstChunk + position, nonce), file.key, chunk);
      stored.set(nonce, position * storedChunkBytes);
      stored.set(new Uint8Array(encrypted), position * storedChunkBytes + nonceBytes);
    }),
  );
  return stored;
}

/** Decrypts consecutive chunks, and returns nothing unless all of them are intact. Problems: `damaged`. */
export async function decryptChunks(file: FileKey, firstChunk: number, stored: Bytes): Promise<Bytes> {
  const plainBytes = plainSizeOf(headerBytes + stored.length);
  if (plainBytes === undefined) throw new VaultError("damaged", "The file ends within a chunk.");
  const plain = new Uint8Array(plainBytes);
  await Promise.all(
    split(stored, storedChunkBytes).map(async (chunk, position) => {
      const algorithm = algorithmOf(file, firstChunk + position, chunk.subarray(0, nonceBytes));
      const decrypted = await crypto.subtle
        .decrypt(algorithm, file.key, chunk.subarray(nonceBytes))
        .catch(rejectingAs("damaged", `Chunk ${firstChunk + position} of the file is damaged.`));
      plain.set(new Uint8Array(decrypted), position * plainChunkBytes);
    }),
  );
  return plain;
}

function algorithmOf({ headerNonce }: FileKey, chunkNumber: number, nonce: Bytes) {
  const additionalData = new Uint8Array(8 + nonceBytes);
  new DataView(additionalData.buffer).setBigUint64(0, BigInt(chunkNumber));
  additionalData.set(headerNonce, 8);
  return { name: "AES-GCM", iv: nonce, additionalData };
}

function split(bytes: Bytes, pieceBytes: number): Bytes[] {
  const length = Math.ceil(bytes.length / pieceBytes);
  return Array.from({ length }, (_, position) => bytes.subarray(position * pieceBytes, (position + 1) * pieceBytes));
}

function importKey(key: Bytes) {
  return crypto.subtle.importKey("raw", key, "AES-GCM", false, ["encrypt", "decrypt"]);
}
