import type { EncodedMessage } from "../../binding/call.ts";

/** The members of a grpc-js stream that this file uses. Each chunk of the stream is a whole message. */
interface MessageDuplex {
  readonly readableEnded: boolean;
  readonly destroyed: boolean;
  on(event: string, listener: () => void): unknown;
  off(event: string, listener: () => void): unknown;
  read(): unknown;
  write(message: Uint8Array): boolean;
}

/**
 * The serialiser and deserialiser for grpc-js. It returns the bytes unchanged, because the code in `binding/` encodes
 * and decodes the messages.
 */
export const asIs = (message: Buffer): Buffer => message;

/** Reads the next message; undefined if the stream has ended, failed or was destroyed. */
export async function readMessage(stream: MessageDuplex): Promise<Buffer | undefined> {
  for (;;) {
    if (stream.readableEnded) return undefined;
    // In object mode, `read` returns a whole Buffer or `null`.
    const message = stream.read() as Buffer | null;
    if (message !== null) return message;
    if (stream.destroyed || stream.readableEnded) return undefined;
    await firstOf(stream, ["readable", "end", "close", "error"]);
  }
}

/** Writes a message and waits while the stream's buffer is full. */
export async function writeMessage(stream: MessageDuplex, message: EncodedMessage): Promise<void> {
  if (stream.write(joined(message)) || stream.destroyed) return;
  await firstOf(stream, ["drain", "close", "error", "status"]);
}

/** Joins the pieces of a message, because grpc-js needs a single Buffer. */
function joined(message: EncodedMessage): Buffer {
  const only = message[0];
  if (message.length === 1 && only !== undefined) return Buffer.from(only.buffer, only.byteOffset, only.byteLength);
  return Buffer.concat(message);
}

function firstOf(stream: MessageDuplex, events: readonly string[]): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      for (const event of events) stream.off(event, done);
      resolve();
    };
    for (const event of events) stream.on(event, done);
  });
}
