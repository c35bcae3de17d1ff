/**
 * The protocol between the main thread and a connection thread (ADR 94). Each connection has its own `MessagePort`,
 * called its link, on which the main thread sends orders and the connection thread sends notices.
 *
 * File data is not copied in either direction. The main thread lends the memory of the messages that it sends, and the
 * connection thread transfers the memory of the messages that it has received.
 */
import type { BoundSocket, Socket } from "node:net";
import type { MessagePort } from "node:worker_threads";
import type { HoldfastError } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import type { IncomingCall, OpenCall } from "../../binding/call.ts";
import { grpcStatus } from "../../errors/code-table.ts";
import { fromWireError, toWireError, type WireError } from "../../errors/wire-error.ts";
import type { PeerRole } from "../../peer-identity.ts";
import type { NetworkSecurity, TlsCredentials } from "../network-security.ts";
import type { TlsPeer } from "../tls-peer.ts";

/** The certificates of one connection. Undefined if the connection is not encrypted. */
type LinkSecurity = { readonly clusterId: string; readonly credentials: TlsCredentials | undefined } | undefined;

/** Returns the current certificates for a new connection. As on the main thread, a connection keeps them until it ends. */
export function snapshotOf(security: NetworkSecurity | undefined): LinkSecurity {
  return security && { clusterId: security.clusterId, credentials: security.current() };
}

/** Tells a thread to connect to a server. */
export interface ConnectJob {
  readonly kind: "connect";
  readonly socket: BoundSocket;
  readonly security: LinkSecurity;
  /** The server's IP address and port. */
  readonly address: string;
  /** The role that the server's certificate must have. */
  readonly role: PeerRole;
}

/** Tells a thread to serve an accepted connection, from which nothing has been read. */
export interface ServeJob {
  readonly kind: "serve";
  readonly socket: Socket;
  readonly security: LinkSecurity;
  /** The paths that can be called. */
  readonly paths: ReadonlySet<string>;
}

/** The message that gives a connection to a thread. */
export interface Assignment {
  readonly job: ConnectJob | ServeJob;
  readonly port: MessagePort;
}

/** A piece of a message: either a copy of a few bytes, or memory that the main thread has lent. */
export type SentPiece = Uint8Array | { readonly address: bigint; readonly lengthBytes: number };

/** An order about one call. Orders for calls that have ended are ignored. */
export type CallOrder =
  /** Sends a message. The thread always answers with `released`. */
  | { readonly kind: "send"; readonly loanId: number; readonly pieces: readonly SentPiece[] }
  /** The main thread has consumed this many bytes of the call's messages, as counted by `costOf`. */
  | { readonly kind: "taken"; readonly bytes: number }
  /** The client has sent its last request. */
  | { readonly kind: "finish" }
  /** The client cancels the call, or the server ends it. */
  | { readonly kind: "end"; readonly error: WireError | undefined };

export type Order =
  | (CallOrder & { readonly callId: number })
  | { readonly kind: "open"; readonly callId: number; readonly open: Omit<OpenCall, "signal"> }
  /** The server closes the connection when its calls have ended. */
  | { readonly kind: "drain" }
  /** Destroys the connection. The thread closes the link when it no longer reads any lent memory. */
  | { readonly kind: "close" };

/** A notice about one call. */
export type CallNotice =
  /** `isEndAligned` is set if the message ends at an address that suits direct I/O. */
  | { readonly kind: "message"; readonly bytes: Uint8Array; readonly isEndAligned: boolean }
  /** No more messages follow. If there is an error, the call has failed. */
  | { readonly kind: "received"; readonly error: WireError | undefined }
  /** The client has cancelled the call or disconnected, or the call's deadline has passed. */
  | { readonly kind: "aborted" };

/** A call that has arrived at a server. */
export interface Arrival extends Pick<IncomingCall, "requestId" | "traceparent" | "peer"> {
  readonly kind: "arrival";
  readonly callId: number;
  readonly path: string;
  readonly tlsPeer: TlsPeer | undefined;
}

export type Notice =
  | (CallNotice & { readonly callId: number })
  | Arrival
  /** The thread no longer reads the memory of a `send` order. */
  | { readonly kind: "released"; readonly loanId: number }
  /** The server has answered, so calls do not have to wait for the connection. */
  | { readonly kind: "connected" }
  | { readonly kind: "failed"; readonly reason: string }
  /** The connection carries no new calls, because it has closed or the server is stopping. */
  | { readonly kind: "retired" };

/** The connection thread stops passing on a call's messages while more than this many bytes are unread. */
export const unreadBytesMax = 1024 * 1024;

/** Returns what a message counts for in flow control. Empty messages count too, because they also take memory. */
export function costOf(lengthBytes: number): number {
  return lengthBytes + 256;
}

/** Converts an error to a form that can be sent to another thread. */
export function packError(error: HoldfastError): WireError {
  return toWireError(error, error.requestId ?? "");
}

/** Reverses `packError`. */
export function unpackError({ status, message, detail }: WireError): HoldfastError {
  return fromWireError(status, message, detail);
}

/** The error of a call whose connection has ended. */
export function connectionLost(): HoldfastError {
  return fromWireError(grpcStatus.unavailable, "the connection broke", undefined);
}

/** Sends all orders or notices from one turn of the event loop together, so that the other thread wakes up only once. */
export class Outbox<T> {
  readonly #port: MessagePort;
  readonly #timers: Timers;
  readonly #items: T[] = [];
  readonly #transferred: ArrayBuffer[] = [];

  constructor(port: MessagePort, timers: Timers) {
    this.#port = port;
    this.#timers = timers;
  }

  /** Queues an item. The memory in `transferred` moves to the other thread, and must no longer be used here. */
  add(item: T, transferred?: ArrayBuffer): void {
    this.#items.push(item);
    if (transferred !== undefined) this.#transferred.push(transferred);
    if (this.#items.length === 1)
      this.#timers.after(0, () => this.#port.postMessage(this.#items.splice(0), this.#transferred.splice(0)));
  }
}
