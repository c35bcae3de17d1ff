import { assert } from "../assert.ts";
import { utf8Length, writeUtf8 } from "./utf8.ts";

/**
 * V8 stores typed arrays up to this size in its own heap. They are 20 times cheaper to allocate than larger arrays,
 * provided that their `buffer` property is never accessed.
 */
const smallBytesMax = 64;

/** Builds byte arrays. Call `finish` to get a single array, or `take` to reuse the writer for several. */
export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  constructor(expectedBytes = 256) {
    this.#bytes = new Uint8Array(expectedBytes);
  }

  /** Number of bytes so far. */
  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Writes a non-negative safe integer in its shortest LEB128 form. */
  varint(value: number): void {
    assert(Number.isSafeInteger(value) && value >= 0, "a varint is a safe integer that is not negative");
    this.#reserve(8);
    const bytes = this.#bytes;
    let at = this.#length;
    // The value is split into two 28-bit halves, because arithmetic on larger numbers is slow.
    let low = value & 0xfff_ffff;
    let high = value > 0xfff_ffff ? (value / 2 ** 28) | 0 : 0;
    while (low >= 0x80 || high > 0) {
      bytes[at++] = (low & 0x7f) | 0x80;
      low = (low >> 7) | ((high & 0x7f) << 21);
      high >>= 7;
    }
    bytes[at] = low;
    this.#length = at + 1;
  }

  bytes(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Writes the length as a varint, followed by the bytes. */
  sized(bytes: Uint8Array): void {
    this.varint(bytes.length);
    this.bytes(bytes);
  }

  /** Writes an unsigned integer in big-endian order, so that the bytes sort like the numbers. */
  bigEndian(value: number, byteCount: number): void {
    assert(Number.isSafeInteger(value) && value >= 0, "a key integer is a safe integer >= 0");
    this.#reserve(byteCount);
    // The value is written in two 32-bit halves, because arithmetic on larger numbers is slow and every key contains
    // such a number.
    let low = value >>> 0;
    let high = value > 0xffff_ffff ? Math.floor(value / 0x1_0000_0000) : 0;
    for (let at = this.#length + byteCount - 1; at >= this.#length; at--) {
      this.#bytes[at] = low & 0xff;
      low = (low >>> 8) | (high << 24);
      high >>>= 8;
    }
    assert(low === 0 && high === 0, "a key integer fits its width");
    this.#length += byteCount;
  }

  /** Writes UTF-8 without a length prefix. */
  utf8(text: string): void {
    this.#reserve(text.length * 3);
    this.#length = writeUtf8(text, this.#bytes, this.#length);
  }

  /** Writes the length in bytes as a varint, followed by the UTF-8. */
  text(text: string): void {
    // The length of a short text takes one byte. It is filled in afterwards, which saves a pass over the text.
    const isShort = text.length * 3 < 0x80;
    this.varint(isShort ? 0 : utf8Length(text));
    const start = this.#length;
    this.utf8(text);
    if (isShort) this.#bytes[start - 1] = this.#length - start;
  }

  /**
   * Writes `count` zero bytes as a placeholder, and returns their position. The caller can overwrite them in the array
   * that `finish` returns.
   */
  skip(count: number): number {
    this.#reserve(count);
    const start = this.#length;
    this.#length += count;
    this.#bytes.fill(0, start, this.#length);
    return start;
  }

  /** Returns the written bytes. They may share memory with the writer, which must not be used any more. */
  finish(): Uint8Array {
    if (this.#length === this.#bytes.length) return this.#bytes;
    const isSmall = this.#bytes.length <= smallBytesMax;
    return isSmall ? this.#bytes.slice(0, this.#length) : this.#bytes.subarray(0, this.#length);
  }

  /** Returns a copy of the written bytes, and resets the writer so that its memory can be reused. */
  take(): Uint8Array {
    const written = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    return written;
  }

  /** Discards the bytes written so far, such as the remains of a failed encoding. */
  restart(): void {
    this.#length = 0;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}
