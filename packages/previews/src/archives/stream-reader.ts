import { DecodeFailure } from "../decoders/source-file.ts";
import { readAll } from "./archive.ts";

/** Divides a stream into parts of given lengths. Its methods throw `DecodeFailure` if the stream ends too early. */
export class StreamReader {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array();
  #offsetBytes = 0;

  constructor(pieces: AsyncIterator<Uint8Array>) {
    this.#pieces = pieces;
  }

  /** The number of bytes that have been consumed. */
  get offsetBytes(): number {
    return this.#offsetBytes;
  }

  async isAtEnd(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const step = await this.#pieces.next();
      if (step.done === true) return true;
      this.#rest = step.value;
    }
    return false;
  }

  /** Yields the next bytes without copying them. */
  async *stream(lengthBytes: number): AsyncGenerator<Uint8Array> {
    for (const endBytes = this.#offsetBytes + lengthBytes; this.#offsetBytes < endBytes;)
      yield await this.#next(endBytes);
  }

  /** Returns the next bytes in one piece. */
  async read(lengthBytes: number): Promise<Buffer> {
    const bytes = lengthBytes <= this.#rest.length ? this.#take(lengthBytes) : await readAll(this.stream(lengthBytes));
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  async skipTo(offsetBytes: number): Promise<void> {
    while (this.#offsetBytes < offsetBytes) await this.#next(offsetBytes);
  }

  async #next(endBytes: number): Promise<Uint8Array> {
    if (await this.isAtEnd()) throw new DecodeFailure("damaged", "the archive ends too early");
    return this.#take(endBytes - this.#offsetBytes);
  }

  #take(bytesMax: number): Uint8Array {
    const part = this.#rest.subarray(0, bytesMax);
    this.#rest = this.#rest.subarray(part.length);
    this.#offsetBytes += part.length;
    return part;
  }
}
