import type { Http2Stream } from "node:http2";
import type { HoldfastError } from "@holdfast/base";
import { releaseBuffer, type Timer, type Timers } from "@holdfast/runtime";
import { bulkBytesMin } from "../../binding/bulk-field.ts";
import { sizeOf, type EncodedMessage } from "../../binding/call.ts";
import { frameMessage, MessageParser } from "./message-frames.ts";

/** `send` waits while more than this many bytes are unsent. */
const unsentBytesMax = 1024 * 1024;
/** If more received data than this is unread, the stream is paused and HTTP/2 flow control stops the sender. */
const unreadBytesMax = 1024 * 1024;

export interface MessageChannelOptions {
  readonly timers: Timers;
  /** Called if the received data is malformed. */
  readonly onBroken: (error: HoldfastError) => void;
  /** Called before messages are written to the stream. A server uses this callback to send its response headers. */
  readonly beforeWrite?: () => void;
}

/**
 * Sends and receives gRPC messages on an HTTP/2 stream, with back-pressure. All messages from one turn of the event
 * loop are sent in one packet. Without this batching, the stream would send the first message alone, and the peer would
 * have to wake up again for the rest.
 */
export class MessageChannel {
  readonly #stream: Http2Stream;
  readonly #timers: Timers;
  readonly #beforeWrite: (() => void) | undefined;
  readonly #parser = new MessageParser();
  #messages: Buffer[] = [];
  readonly #gathered: Uint8Array[] = [];
  #flushing: Timer | undefined;
  #unreadBytes = 0;
  #unsentBytes = 0;
  #wakeReceiver: (() => void) | undefined;
  #wakeSender: (() => void) | undefined;
  #isEnded = false;
  #isClosed = false;

  constructor(stream: Http2Stream, { timers, onBroken, beforeWrite }: MessageChannelOptions) {
    this.#stream = stream;
    this.#timers = timers;
    this.#beforeWrite = beforeWrite;
    stream.on("data", (chunk: Buffer) => this.#take(chunk, onBroken));
    stream.on("end", () => this.#finish());
    stream.on("close", () => this.close());
  }

  /** Sends a message, and resolves when the channel can accept another or the stream has closed. */
  async send(message: EncodedMessage): Promise<void> {
    if (this.#isClosed) return;
    for (const piece of frameMessage(message)) {
      this.#gathered.push(piece);
      this.#unsentBytes += piece.length;
    }
    if (this.#unsentBytes > unsentBytesMax) this.flush();
    else this.#flushing ??= this.#timers.after(0, () => this.flush());
    while (this.#unsentBytes > unsentBytesMax && !this.#isClosed) {
      await new Promise<void>((resolve) => {
        this.#wakeSender = resolve;
      });
    }
  }

  /** Writes the buffered messages to the stream. Call it before ending the stream. */
  flush(): void {
    this.#flushing?.cancel();
    this.#flushing = undefined;
    const pieces = this.#gathered.splice(0);
    const last = pieces.pop();
    if (last === undefined || this.#isClosed || this.#stream.destroyed || this.#stream.closed) return;
    this.#beforeWrite?.();
    const sizeBytes = sizeOf(pieces) + last.length;
    // Corking the stream combines several writes into one packet. It is skipped for a single piece, where it would only
    // add overhead.
    if (pieces.length > 0) this.#stream.cork();
    for (const piece of pieces) this.#stream.write(piece);
    this.#stream.write(last, (error) => {
      // The connection may still be sending the data of a stream that was destroyed.
      if (sizeBytes > bulkBytesMin && !error && !this.#stream.destroyed) [...pieces, last].forEach(releaseBuffer);
      this.#sent(sizeBytes);
    });
    if (pieces.length > 0) this.#stream.uncork();
  }

  /** Returns the next message, or undefined if no more will come. */
  async receive(): Promise<Buffer | undefined> {
    for (;;) {
      const message = this.#messages.shift();
      if (message !== undefined) {
        this.#unreadBytes -= message.length;
        if (this.#unreadBytes <= unreadBytesMax && this.#stream.isPaused()) this.#stream.resume();
        return message;
      }
      if (this.#isEnded) return undefined;
      await new Promise<void>((resolve) => {
        this.#wakeReceiver = resolve;
      });
    }
  }

  /** Drops the unread messages, and ends any pending `send` or `receive`. Calling it again has no effect. */
  abandon(): void {
    this.#messages = [];
    this.close();
  }

  /**
   * Stops sending and receiving, but leaves the messages that have already arrived readable. Calling it again has no
   * effect.
   */
  close(): void {
    this.#isClosed = true;
    this.#wakeSender?.();
    this.#finish();
  }

  #take(chunk: Buffer, onBroken: (error: HoldfastError) => void): void {
    if (this.#isEnded) return;
    try {
      this.#parser.push(chunk, (message) => {
        this.#messages.push(message);
        this.#unreadBytes += message.length;
      });
    } catch (error) {
      // The parser throws only HoldfastErrors.
      onBroken(error as HoldfastError);
      return;
    }
    if (this.#unreadBytes > unreadBytesMax) this.#stream.pause();
    // Asking for more data here saves the stream from scheduling a callback for that after every frame.
    else this.#stream.read(0);
    if (this.#messages.length > 0) this.#wakeReceiver?.();
  }

  #sent(sizeBytes: number): void {
    this.#unsentBytes -= sizeBytes;
    if (this.#unsentBytes <= unsentBytesMax) this.#wakeSender?.();
  }

  #finish(): void {
    this.#isEnded = true;
    this.#wakeReceiver?.();
  }
}
