import type { DescMessage, Message } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import type { CallContext } from "../service.ts";

/**
 * An encoded message, held as a list of pieces that are sent one after another so that large data does not have to be
 * copied.
 */
export type EncodedMessage = readonly Uint8Array[];

/** Converts messages to and from the form in which a transport carries them. */
export interface Codec<Sent, Received> {
  /** Throws `tooLarge` if the message is too large, or `invalidArgument` if a field's value does not fit its type. */
  encode(schema: DescMessage, message: Message): Sent;
  /** Throws `invalidArgument` if the message is malformed. */
  decode(schema: DescMessage, received: Received): Message;
}

/**
 * The client's side of a call. Each transport (gRPC, direct, simulator) implements it. Wait for one `send` to settle
 * before you start the next, and do the same for `receive`.
 */
export interface ClientCall<Sent = EncodedMessage, Received = Uint8Array> {
  /** Sends a message, and resolves when the transport can accept another. Rejects if the call has ended. */
  send(message: Sent): Promise<void>;
  /** Sends buffered messages immediately, instead of at the end of this turn of the event loop. */
  flush?(): void;
  /** Tells the server that no more requests follow. */
  finish(): void;
  /** Returns the next message, or undefined after a successful call. Rejects with the call's `HoldfastError`. */
  receive(): Promise<Received | undefined>;
  /** Ends the call; a pending `receive` rejects with this error. Idempotent. */
  cancel(error: HoldfastError): void;
}

/** What a transport knows about a call that has arrived. */
export interface IncomingCall extends Omit<CallContext, "span"> {
  /** See `OpenCall.traceparent`. */
  readonly traceparent?: string | undefined;
}

/** The server's side of a call. */
export interface ServerCall<Sent = EncodedMessage, Received = Uint8Array> extends IncomingCall {
  /**
   * Returns the next message, or undefined after the client's last one. Rejects with `cancelled` if the call has ended.
   */
  receive(): Promise<Received | undefined>;
  /**
   * Sends a message, and resolves when the transport can accept another. Rejects with `cancelled` if the call has
   * ended.
   */
  send(message: Sent): Promise<void>;
  /** Ends the call, successfully or with an error. Does nothing if the call has already ended. */
  end(error?: HoldfastError): void;
}

/** The server's side of a call from another process. */
export interface RemoteCall extends ServerCall {
  /** Sends buffered messages immediately, instead of at the end of this turn of the event loop. */
  flush?(): void;
  /** Ends the call and aborts its handler. */
  abort(error: HoldfastError): void;
}

/** The server's side of a unary call whose request has already arrived. Unlike a `ServerCall`, it needs no queues. */
export interface UnaryServerCall<Sent = EncodedMessage> extends IncomingCall {
  /** Ends the call with its answer. Throws `cancelled` if the call has ended. */
  respond(message: Sent): void;
  /** Ends the call with an error. Does nothing if the call has already ended. */
  end(error: HoldfastError): void;
}

export interface OpenCall {
  /** The method's gRPC path, in the form "/package.Service/Method". */
  readonly path: string;
  readonly requestId: string;
  readonly timeoutMs: number | undefined;
  readonly signal: AbortSignal | undefined;
  /** Identifies the client's span if the call is traced. */
  readonly traceparent?: string | undefined;
}

/** Larger messages are refused with `tooLarge` before they are sent. */
export const messageBytesMax = 16 * 1024 * 1024;

/**
 * The size limit for a message on the network. It is higher than `messageBytesMax` because multiplexed calls wrap each
 * message in a frame.
 */
export const wireMessageBytesMax = messageBytesMax + 64 * 1024;

/** The longest delay that a timer supports. A server reduces any longer call timeout to this value. */
export const timeoutMsMax = 2 ** 31 - 1;

/** Returns the size of an encoded message in bytes. */
export function sizeOf(message: EncodedMessage): number {
  let size = 0;
  for (const piece of message) size += piece.length;
  return size;
}

/** The error of a `ServerCall` whose client has ended the call. */
export function callerGone(): HoldfastError {
  return new HoldfastError("cancelled", "The caller has disconnected or cancelled the call.");
}

/** The error of a call whose signal has aborted. */
export function callerGaveUp(signal: AbortSignal): HoldfastError {
  return new HoldfastError("cancelled", "The caller cancelled the call.", { cause: signal.reason });
}

/** The error with which a server ends a call that has timed out. */
export function deadlinePassed(): HoldfastError {
  return new HoldfastError("deadline", "The request's deadline has passed. It may or may not have been carried out.");
}

/** Returns the error with which `send` rejects after the call has ended. */
export function callOver(): HoldfastError {
  return new HoldfastError("cancelled", "The call has already ended.");
}

/** The error of a call that ends because its server is shutting down. */
export function serverStopping(): HoldfastError {
  return new HoldfastError("unavailable", "The server is stopping. Try another server, or try again in a moment.");
}

/** The error of a call that ends because the calling process is shutting down. */
export function clientStopping(): HoldfastError {
  return new HoldfastError("unavailable", "This process is stopping and makes no more calls.");
}
