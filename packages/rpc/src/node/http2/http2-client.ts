import {
  connect,
  constants,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
} from "node:http2";
import { connect as connectTcp, isIP, type Socket } from "node:net";
import { connect as connectTls, TLSSocket } from "node:tls";
import { errorCodeOf, HoldfastError, splitAddress } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import { traceparentHeader } from "../../binding/call-spans.ts";
import { callOver, clientStopping, type ClientCall, type EncodedMessage, type OpenCall } from "../../binding/call.ts";
import type { WireTransport } from "../../binding/client-binding.ts";
import { wireCodec } from "../../binding/message-codec.ts";
import { watchCaller } from "../../binding/watch-caller.ts";
import { grpcStatus } from "../../errors/code-table.ts";
import { errorTrailer, fromWireError, requestIdHeader } from "../../errors/wire-error.ts";
import { versionedPath } from "../../protocol-version.ts";
import { connectMsMax, type RemoteServer } from "../client-tls.ts";
import { describeChainError } from "../tls-peer.ts";
import { limitHandshake } from "./limit-handshake.ts";
import { MessageChannel } from "./message-channel.ts";
import { http2Settings, sessionMemoryMb, configureSession } from "./session-settings.ts";
import { formatTimeout } from "./timeout-header.ts";

/**
 * A gRPC client that is built directly on `node:http2`. It connects when the first call is made, and reconnects after a
 * failure.
 */
export class Http2Connection implements WireTransport {
  readonly codec = wireCodec;
  readonly #server: RemoteServer;
  readonly #timers: Timers;
  readonly #calls = new Set<Http2ClientCall>();
  #session: ClientHttp2Session | undefined;

  constructor(server: RemoteServer, timers: Timers) {
    this.#server = server;
    this.#timers = timers;
  }

  /** Resolves when the server is connected and its certificate is trusted. Errors: `unavailable`. */
  async reach(): Promise<void> {
    const session = this.#connected();
    if (!session.connecting) return;
    await new Promise((resolve, reject) => {
      const fail = (error: Error): void =>
        reject(certificateErrorOf(error) ?? fromWireError(grpcStatus.unavailable, error.message, undefined));
      session.once("connect", resolve);
      session.once("error", fail);
      session.once("close", () => fail(new Error("the connection broke")));
    });
  }

  /** Starts a call, whose `receive` reports any error. */
  open(open: OpenCall): ClientCall {
    const call = new Http2ClientCall(this.#connected(), open, this.#timers);
    this.#calls.add(call);
    void call.closed.then(() => this.#calls.delete(call));
    return call;
  }

  close(): void {
    for (const call of [...this.#calls]) call.cancel(clientStopping());
    this.#session?.close();
    this.#session = undefined;
  }

  #connected(): ClientHttp2Session {
    const current = this.#session;
    if (current !== undefined && !current.closed && !current.destroyed) return current;
    const { address, tls } = this.#server;
    const target = splitAddress(address);
    const servername = isIP(target.host) === 0 ? { servername: target.host } : {};
    const options = tls?.();
    const checkWithoutDates = options?.checkWithoutDates;
    const rejectUnauthorized = checkWithoutDates === undefined;
    const socket =
      options === undefined
        ? connectTcp(target)
        : connectTls({ ...target, ...servername, ...options, rejectUnauthorized, ALPNProtocols: ["h2"] });
    // This listener is added before the session's own, so nothing is sent to a server that fails the check.
    if (checkWithoutDates !== undefined && socket instanceof TLSSocket)
      socket.once("secureConnect", () => {
        const error = checkWithoutDates(socket);
        if (error !== undefined) session.destroy(error);
      });
    limitHandshake(socket, this.#timers);
    const session = startSession(socket, address, this.#timers);
    return (this.#session = session);
  }
}

/** Starts an HTTP/2 session on a socket that is connecting to host:port. The session ends if that takes too long. */
function startSession(socket: Socket, address: string, timers: Timers): ClientHttp2Session {
  const options = { settings: http2Settings, maxSessionMemory: sessionMemoryMb, createConnection: () => socket };
  const session = connect(`${socket instanceof TLSSocket ? "https" : "http"}://${address}`, options);
  const overdue = timers.after(connectMsMax, () => session.destroy(new Error("the connection attempt timed out")));
  session.on("connect", () => {
    overdue.cancel();
    configureSession(session, "client", timers);
  });
  session.on("close", () => overdue.cancel());
  // The error is not reported here, because each stream on this connection reports it.
  session.on("error", () => session.destroy());
  session.on("goaway", () => session.close());
  return session;
}

/** A call on its own HTTP/2 stream. The session must not be closed or destroyed when the call is created. */
class Http2ClientCall implements ClientCall {
  /** Resolves when the stream has closed. */
  readonly closed: Promise<void>;
  readonly #stream: ClientHttp2Stream;
  readonly #channel: MessageChannel;
  #unwatch: (() => void) | undefined;
  #error: HoldfastError | undefined;
  #isOver = false;

  constructor(session: ClientHttp2Session, open: OpenCall, timers: Timers) {
    const stream = session.request({
      ":method": "POST",
      ":path": versionedPath(open.path),
      "content-type": "application/grpc+proto",
      te: "trailers",
      [requestIdHeader]: open.requestId,
      ...(open.traceparent === undefined ? undefined : { [traceparentHeader]: open.traceparent }),
      ...(open.timeoutMs === undefined ? {} : { "grpc-timeout": formatTimeout(open.timeoutMs) }),
    });
    this.#stream = stream;
    this.#channel = new MessageChannel(stream, { timers, onBroken: (error) => this.cancel(error) });
    let status: HoldfastError | "ok" | undefined;
    stream.on("response", (headers) => {
      status = readStatus(headers);
      // Any other HTTP status means that the server does not speak gRPC, so the response must not be parsed as
      // messages.
      if (headers[":status"] !== 200) this.cancel(fromWireError(grpcStatus.unavailable, "no gRPC server", undefined));
    });
    stream.on("trailers", (trailers) => {
      status = readStatus(trailers);
    });
    stream.on("end", () => {
      // The server has finished its response, so there is no need to send the remaining requests.
      if (!stream.writableEnded && !stream.destroyed) stream.close(constants.NGHTTP2_NO_ERROR);
    });
    let reason = "the connection broke";
    stream.on("error", (error) => {
      reason = error.message;
      this.#error ??= certificateErrorOf(error);
    });
    this.closed = new Promise((resolve) => {
      stream.on("close", () => {
        if (status !== "ok") this.#error ??= status ?? fromWireError(grpcStatus.unavailable, reason, undefined);
        this.#end();
        resolve();
      });
    });
    this.#unwatch = watchCaller(open, timers, this);
  }

  async send(message: EncodedMessage): Promise<void> {
    if (!this.#isOver) await this.#channel.send(message);
    if (this.#isOver) throw callOver();
  }

  flush(): void {
    this.#channel.flush();
  }

  finish(): void {
    if (this.#isOver) return;
    this.#channel.flush();
    this.#stream.end();
  }

  async receive(): Promise<Uint8Array | undefined> {
    const message = await this.#channel.receive();
    if (message !== undefined) return message;
    if (!this.#isOver) await this.closed;
    if (this.#error !== undefined) throw this.#error;
    return undefined;
  }

  cancel(error: HoldfastError): void {
    if (this.#isOver) return;
    this.#error = error;
    this.#end();
    this.#channel.abandon();
    this.#stream.close(constants.NGHTTP2_CANCEL);
  }

  #end(): void {
    this.#isOver = true;
    this.#unwatch?.();
  }
}

/** Reads the outcome from headers or trailers; undefined if they have none. */
function readStatus(headers: IncomingHttpHeaders): HoldfastError | "ok" | undefined {
  const status = headers["grpc-status"];
  if (status === undefined) return undefined;
  if (status === "0") return "ok";
  const detail = headers[errorTrailer];
  const message = String(headers["grpc-message"] ?? "");
  return fromWireError(Number(status), message, typeof detail === "string" ? Buffer.from(detail, "base64") : undefined);
}

/**
 * Matches OpenSSL's error codes for certificates that the cluster's authority did not sign, or that are not currently
 * valid.
 */
const chainCode = /^(CERT_|SELF_SIGNED|DEPTH_ZERO|UNABLE_TO_)/;

/** Explains why the server's certificate was refused; undefined for other errors. */
function certificateErrorOf(error: Error): HoldfastError | undefined {
  // If the stream failed while waiting for a connection, the connection's error is in `error.cause`.
  for (const each of [error, error.cause]) {
    if (each instanceof HoldfastError) return each;
    const code = errorCodeOf(each) ?? "";
    if (chainCode.test(code))
      return new HoldfastError("unavailable", `The server is not trusted. ${describeChainError(code)}`);
  }
  return undefined;
}
