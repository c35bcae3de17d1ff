import { assert, type ByteReader, type ByteWriter } from "@holdfast/base";

/** Encodes one part of a key so that the bytes sort like the values. */
export interface KeyPart<T> {
  readonly write: (value: T, writer: ByteWriter) => void;
  readonly read: (reader: ByteReader) => T;
}

/** Encodes a number below 2^53 as eight bytes, big-endian. */
export const idPart: KeyPart<number> = {
  write: (value, writer) => writer.bigEndian(value, 8),
  read: (reader) => reader.bigEndian(8),
};

/** Encodes a number below 2^32 as four bytes, big-endian. */
export const uint32Part: KeyPart<number> = {
  write: (value, writer) => writer.bigEndian(value, 4),
  read: (reader) => reader.bigEndian(4),
};

/** Encodes a number below 256 as one byte. */
export const uint8Part: KeyPart<number> = {
  write: (value, writer) => writer.bigEndian(value, 1),
  read: (reader) => reader.bigEndian(1),
};

/**
 * Encodes a string as UTF-8 followed by NUL, so that a prefix sorts before any longer string. The string must not
 * contain NUL.
 */
export const textPart: KeyPart<string> = {
  write: (value, writer) => {
    assert(!value.includes("\0"), "a text in a key has no NUL");
    writer.utf8(value);
    writer.byte(0);
  },
  read: (reader) => reader.textUntilNul(),
};

const sha256Bytes = 32;

/** Encodes a SHA-256 hash. Any other length fails an assertion, so check untrusted input with `isSha256` first. */
export const sha256Part = blobPart(sha256Bytes);

/** Whether bytes have the length of a SHA-256 hash. */
export function isSha256(bytes: Uint8Array): boolean {
  return bytes.length === sha256Bytes;
}

/** Encodes a byte array of a fixed length. */
export function blobPart(lengthBytes: number): KeyPart<Uint8Array> {
  return {
    write: (value, writer) => {
      assert(value.length === lengthBytes, "bytes in a key have the key's width");
      writer.bytes(value);
    },
    read: (reader) => reader.copy(lengthBytes),
  };
}

/** One reusable array for each key length, so that `keyText` allocates only its result. */
const codesByLength: number[][] = [];

/** Converts a key to a string with one character per byte, so that it can be used in a map. */
export function keyText(key: Uint8Array): string {
  // This function is called dozens of times per batch, so it avoids native calls. Both spreading the key itself and
  // decoding it as `latin1` with a Buffer would call native code.
  const codes = (codesByLength[key.length] ??= [...key]);
  for (let at = 0; at < key.length; at++) codes[at] = key[at] ?? 0;
  return String.fromCharCode(...codes);
}
