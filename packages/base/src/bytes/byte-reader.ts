import { decodeUtf8 } from "./utf8.ts";

/**
 * Reads the format of `ByteWriter` from untrusted bytes, and never throws. After the first error, `isFailed` is true
 * and all reads return 0 or no bytes. A decoder therefore needs to check for errors only before a loop and at the end.
 */
export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset: number;
  #end: number;
  #isFailed = false;

  constructor(bytes: Uint8Array, start = 0, end = bytes.length) {
    // A Buffer is converted to a plain array, because views of a Buffer are slower and `Buffer.slice` does not copy.
    this.#bytes =
      bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#offset = start;
    this.#end = end;
  }

  /** Whether a read found missing or malformed bytes. */
  get isFailed(): boolean {
    return this.#isFailed;
  }

  /** Whether all bytes were read without an error. */
  get isComplete(): boolean {
    return !this.#isFailed && this.#offset === this.#end;
  }

  /** Number of unread bytes. */
  get remaining(): number {
    return this.#end - this.#offset;
  }

  /** Marks the input as malformed. A decoder calls this method if one of its own checks fails. */
  fail(): void {
    this.#isFailed = true;
    this.#offset = this.#end;
  }

  byte(): number {
    if (this.#offset >= this.#end) {
      this.fail();
      return 0;
    }
    return this.#bytes[this.#offset++] ?? 0;
  }

  /** Reads a safe integer, which must be in its shortest LEB128 form. */
  varint(): number {
    const bytes = this.#bytes;
    // The value is read in two 28-bit halves, because arithmetic on larger numbers is slow and every row has a dozen
    // varints.
    let low = 0;
    let high = 0;
    for (let at = this.#offset, shift = 0; at < this.#end && shift < 56; shift += 7) {
      const byte = bytes[at++] ?? 0;
      if (shift < 28) low |= (byte & 0x7f) << shift;
      else high |= (byte & 0x7f) << (shift - 28);
      if (byte >= 0x80) continue;
      const isShortest = byte !== 0 || shift === 0;
      if (!isShortest || high >= 2 ** (53 - 28)) break;
      this.#offset = at;
      return high === 0 ? low : high * 2 ** 28 + low;
    }
    this.fail();
    return 0;
  }

  /**
   * Reads the length of a list in which each item takes at least `itemBytesMin` bytes. The read fails if that many
   * items cannot fit into the remaining bytes, so that malicious input cannot cause a large allocation.
   */
  count(itemBytesMin: number): number {
    const value = this.varint();
    if (value * itemBytesMin <= this.remaining) return value;
    this.fail();
    return 0;
  }

  /** Reads `length` bytes as a view that shares memory with the input. */
  bytes(length: number): Uint8Array {
    const start = this.skip(length);
    return this.#bytes.subarray(start, this.#offset);
  }

  /** Reads a varint length and then that many bytes, as a view that shares memory with the input. */
  sized(): Uint8Array {
    return this.bytes(this.varint());
  }

  /** Reads `length` bytes into a new array. */
  copy(length: number): Uint8Array {
    const start = this.skip(length);
    return this.#bytes.slice(start, this.#offset);
  }

  /** Reads a varint length and then that many bytes of UTF-8. */
  text(): string {
    const start = this.skip(this.varint());
    return decodeUtf8(this.#bytes, start, this.#offset);
  }

  /** Reads UTF-8 up to the next NUL byte, and skips that byte. */
  textUntilNul(): string {
    const end = this.#bytes.indexOf(0, this.#offset);
    const start = this.skip(end < 0 ? Infinity : end - this.#offset);
    const text = decodeUtf8(this.#bytes, start, this.#offset);
    this.byte();
    return text;
  }

  /** Reads an unsigned big-endian integer. */
  bigEndian(byteCount: number): number {
    let value = 0;
    for (let count = 0; count < byteCount; count++) value = value * 0x100 + this.byte();
    return value;
  }

  /** Skips `length` bytes and returns the offset at which they begin. */
  skip(length: number): number {
    if (length > this.remaining) this.fail();
    const start = this.#offset;
    if (!this.#isFailed) this.#offset += length;
    return start;
  }
}
