import { must } from "@holdfast/base";
import { readAll, type ArchiveFile } from "./archive.ts";

/** A gap up to this size is read and discarded, because that is faster than starting a new read. */
const gapBytesMax = 4 * 1024 * 1024;

/** Serves many small ranges of a file, in ascending order, from one long read. Call `close` at the end. */
export class SequentialReader {
  readonly #file: ArchiveFile;
  #pieces: AsyncIterator<Uint8Array> | undefined;
  #piece: Uint8Array = new Uint8Array();
  /** The offset of `#piece` in the file. */
  #offsetBytes = 0;

  constructor(file: ArchiveFile) {
    this.#file = file;
  }

  /** Yields a range, which must be within the file, without copying it. */
  async *stream(offsetBytes: number, lengthBytes: number): AsyncGenerator<Uint8Array> {
    for (let doneBytes = 0; doneBytes < lengthBytes;) {
      await this.#moveTo(offsetBytes + doneBytes);
      const start = offsetBytes + doneBytes - this.#offsetBytes;
      const part = this.#piece.subarray(start, start + lengthBytes - doneBytes);
      doneBytes += part.length;
      yield part;
    }
  }

  /** Returns a short range in one piece. */
  async read(offsetBytes: number, lengthBytes: number): Promise<Uint8Array> {
    const start = offsetBytes - this.#offsetBytes;
    if (start >= 0 && start + lengthBytes <= this.#piece.length)
      return this.#piece.subarray(start, start + lengthBytes);
    return readAll(this.stream(offsetBytes, lengthBytes));
  }

  async close(): Promise<void> {
    await this.#pieces?.return?.();
  }

  /** Makes `#piece` the piece that contains an offset. */
  async #moveTo(offsetBytes: number): Promise<void> {
    const gapBytes = offsetBytes - this.#offsetBytes - this.#piece.length;
    if (this.#pieces === undefined || offsetBytes < this.#offsetBytes || gapBytes > gapBytesMax) {
      await this.close();
      const rest = { offsetBytes, lengthBytes: this.#file.sizeBytes - offsetBytes };
      this.#pieces = this.#file.read(rest)[Symbol.asyncIterator]();
      [this.#piece, this.#offsetBytes] = [new Uint8Array(), offsetBytes];
    }
    while (offsetBytes >= this.#offsetBytes + this.#piece.length) {
      const step = await this.#pieces.next();
      this.#offsetBytes += this.#piece.length;
      this.#piece = must(step.done === true ? undefined : step.value, "a range ends within its file");
    }
  }
}
