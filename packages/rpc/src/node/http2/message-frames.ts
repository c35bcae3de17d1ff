import { HoldfastError } from "@holdfast/base";
import { alignmentBytes, moveHold, takeBuffer } from "@holdfast/runtime";
import { bulkBytesMin } from "../../binding/bulk-field.ts";
import { messageBytesMax, sizeOf, wireMessageBytesMax, type EncodedMessage } from "../../binding/call.ts";

/**
 * The size of the prefix that gRPC puts before each message: one byte of flags (1 = compressed) and four bytes of length.
 * Source: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md ("Length-Prefixed-Message").
 */
const prefixBytes = 5;

/**
 * Adds gRPC's length prefix to a message. If the message's first piece is small, it is copied into the same buffer as
 * the prefix. Larger data is never copied.
 */
export function frameMessage(message: EncodedMessage): readonly Uint8Array[] {
  const [first, ...rest] = message;
  const isFirstSmall = first !== undefined && first.length <= bulkBytesMin;
  const head = Buffer.allocUnsafe(prefixBytes + (isFirstSmall ? first.length : 0));
  head[0] = 0;
  head.writeUInt32BE(sizeOf(message), 1);
  if (isFirstSmall) head.set(first, prefixBytes);
  return isFirstSmall ? [head, ...rest] : [head, ...message];
}

const alignedBytesMin = 256 * 1024;

/**
 * Allocates a buffer for a message. A large buffer comes from the pool, and ends on a disk block boundary. File data is
 * the last field in a message, so the alignment lets a node write the data with direct I/O and avoid a copy.
 */
function allocateMessage(lengthBytes: number): Buffer {
  if (lengthBytes < alignedBytesMin) return Buffer.allocUnsafeSlow(lengthBytes);
  const blocks = takeBuffer(Math.ceil(lengthBytes / alignmentBytes) * alignmentBytes);
  return moveHold(blocks, Buffer.from(blocks.buffer, blocks.byteOffset + blocks.length - lengthBytes, lengthBytes));
}

/** Splits a byte stream into messages. A message is copied only if it spans several chunks. */
export class MessageParser {
  readonly #prefix = Buffer.alloc(prefixBytes);
  #prefixLength = 0;
  #message: Buffer | undefined;
  #messageLength = 0;

  /** True if the parser is between two messages, which is the only point at which the stream may end. */
  get isBetweenMessages(): boolean {
    return this.#prefixLength === 0 && this.#message === undefined;
  }

  /**
   * Parses a chunk and calls `take` for each complete message. Throws `tooLarge` for an oversized message and
   * `precondition` for a compressed one.
   */
  push(chunk: Buffer, take: (message: Buffer) => void): void {
    let position = 0;
    while (position < chunk.length) {
      if (this.#message !== undefined) {
        position += this.#fill(this.#message, chunk, position, take);
        continue;
      }
      const count = Math.min(prefixBytes - this.#prefixLength, chunk.length - position);
      chunk.copy(this.#prefix, this.#prefixLength, position, position + count);
      this.#prefixLength += count;
      position += count;
      if (this.#prefixLength < prefixBytes) return;
      this.#prefixLength = 0;
      const lengthBytes = this.#readPrefix();
      if (chunk.length - position >= lengthBytes) {
        take(chunk.subarray(position, position + lengthBytes));
        position += lengthBytes;
      } else {
        this.#message = allocateMessage(lengthBytes);
        this.#messageLength = 0;
      }
    }
  }

  #readPrefix(): number {
    if (this.#prefix[0] !== 0) throw new HoldfastError("precondition", "Compressed messages are not supported.");
    const lengthBytes = this.#prefix.readUInt32BE(1);
    if (lengthBytes > wireMessageBytesMax) {
      throw new HoldfastError(
        "tooLarge",
        `A message of ${lengthBytes} bytes exceeds the limit of ${messageBytesMax} bytes. Send less data in each message.`,
      );
    }
    return lengthBytes;
  }

  #fill(message: Buffer, chunk: Buffer, position: number, take: (message: Buffer) => void): number {
    const count = Math.min(message.length - this.#messageLength, chunk.length - position);
    chunk.copy(message, this.#messageLength, position, position + count);
    this.#messageLength += count;
    if (this.#messageLength === message.length) {
      this.#message = undefined;
      take(message);
    }
    return count;
  }
}
