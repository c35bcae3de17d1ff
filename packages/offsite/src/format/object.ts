/** The layout of an object: its index, its chunks, and a second copy of the index. */
import { concatBytes, sumOf } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";
import { crc32 } from "@node-rs/crc32";
import {
  decrypt,
  decryptMessage,
  encrypt,
  encryptMessage,
  idBytes,
  messageOverheadBytes,
  uint32At,
  uint32Bytes,
} from "./cipher.ts";
import { compressIfUseful, decompress } from "./compression.ts";
import { objectName } from "./names.ts";
import type { Store, Unreadable } from "./store.ts";

/** An entry of an index consists of a chunk's id and its stored length. */
export const entryBytes = idBytes + 4;
/** This limit keeps an index small, however short the chunks are. */
export const entriesMax = 65_536;
const lengthFieldBytes = 4;
/** The CRC-32 of the content and one byte for the encoding follow each chunk's data. */
const trailerBytes = 5;
const encodings = { plain: 0, zstd: 1 } as const;

/** A chunk's bytes, which are not joined in order to save a copy, and their CRC-32. */
export interface ChunkContent {
  readonly pieces: readonly Uint8Array[];
  readonly crc32: number;
}

export interface EncryptedChunk {
  readonly id: Uint8Array;
  readonly pieces: readonly Uint8Array[];
  readonly lengthBytes: number;
}

/** Computes the CRC-32 of a chunk. */
export function contentOf(pieces: readonly Uint8Array[]): ChunkContent {
  return { pieces, crc32: pieces.reduce((crc, piece) => (piece.length === 0 ? crc : crc32(piece, crc)), 0) };
}

/** Compresses a chunk if that is useful, and encrypts it for the object that has this file key. */
export function encryptChunk(fileKey: Uint8Array, id: Uint8Array, content: ChunkContent): EncryptedChunk {
  const compressed = compressIfUseful(content.pieces);
  const trailer = Uint8Array.of(
    ...uint32Bytes(content.crc32),
    compressed === undefined ? encodings.plain : encodings.zstd,
  );
  const pieces = encrypt(fileKey, id, [...(compressed === undefined ? content.pieces : [compressed]), trailer]);
  return { id, pieces, lengthBytes: sumOf(pieces, ({ length }) => length) };
}

/** Returns a chunk's verified content, or undefined if the stored bytes are damaged. */
export function decryptChunk(fileKey: Uint8Array, id: Uint8Array, stored: Uint8Array): Uint8Array | undefined {
  const plain = decrypt(fileKey, id, stored);
  if (plain === undefined) return undefined;
  const data = plain.subarray(0, -trailerBytes);
  const bytes = plain.at(-1) === encodings.zstd ? decompress(data) : data;
  // The CRC-32 detects a fault in the writer's memory before the encryption, which the tag cannot.
  return contentOf([bytes]).crc32 === uint32At(plain, data.length) ? bytes : undefined;
}

/** Returns the pieces of an object's file, and the plain entries of its index. */
export function encodeObject(fileKey: Uint8Array, chunks: readonly EncryptedChunk[], random: Random) {
  const entries = concatBytes(chunks.flatMap(({ id, lengthBytes }) => [id, uint32Bytes(lengthBytes)]));
  const index = concatBytes(encryptMessage(fileKey, entries, random));
  const length = uint32Bytes(index.length);
  return { entries, pieces: [length, index, ...chunks.flatMap(({ pieces }) => pieces), index, length] };
}

/** Returns the size of one copy of the index with its length field, which is also the offset of the first chunk. */
export function indexBytesOf(entryCount: number): number {
  return lengthFieldBytes + messageOverheadBytes + entryCount * entryBytes;
}

/** Reads the entries in one copy of an object's index. `sizeBytes` is the size of its file. */
export async function readIndex(
  store: Store,
  { id, sizeBytes }: { readonly id: string; readonly sizeBytes: number },
  copy: "first" | "last",
): Promise<Uint8Array | Unreadable> {
  const name = objectName(id);
  const read = (lengthBytes: number) =>
    store.get(name, { offsetBytes: copy === "first" ? 0 : Math.max(0, sizeBytes - lengthBytes), lengthBytes });
  // One request is enough for most objects.
  const guess = await read(indexBytesOf(200));
  if (typeof guess === "string") return guess;
  const wantedBytes = lengthFieldBytes + uint32At(guess, copy === "first" ? 0 : guess.length - lengthFieldBytes);
  if (wantedBytes > indexBytesOf(entriesMax)) return "damaged";
  const bytes = wantedBytes > guess.length ? await read(wantedBytes) : guess;
  if (typeof bytes === "string") return bytes;
  const message =
    copy === "first" ? bytes.subarray(lengthFieldBytes, wantedBytes) : bytes.subarray(-wantedBytes, -lengthFieldBytes);
  return decryptMessage(store.key.fileKey(name), message) ?? "damaged";
}
