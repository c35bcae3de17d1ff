import {
  constants,
  createSecureServer,
  createServer,
  type Http2SecureServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import { HoldfastError, must, toHex } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import { callerGone, type EncodedMessage, type ServerCall } from "../../binding/call.ts";
import { wireCodec } from "../../binding/message-codec.ts";
import { grpcStatus } from "../../errors/code-table.ts";
import { errorTrailer, toWireError } from "../../errors/wire-error.ts";
import type { Listener } from "../../network.ts";
import type { PeerIdentity } from "../../peer-identity.ts";
import { requestIdHeader } from "../grpc-options.ts";
import type { GrpcServerOptions } from "../grpc-server.ts";
import { MessageChannel } from "./message-channel.ts";
import type { NetworkSecurity } from "../network-security.ts";
import { http2Settings, sessionMemoryMb, configureSession } from "./session-settings.ts";
import { parseTimeout } from "./timeout-header.ts";
import { readPeer, type TlsPeer } from "../tls-peer.ts";
import { wholeAnswerHeader } from "./whole-answer.ts";

/** How long to wait until the last answers are sent after `close`. */
const lastAnswersMs = 200;
/** How long a client may continue to send after its call was answered. */
const uselessSendingMs = 1_000;

/** Serves gRPC directly on `node:http2`. Errors: `precondition` if the address cannot be used. */
export async function listenLean(options: GrpcServerOptions): Promise<Listener> {
  const { ports, dispatcher } = options;
  const { security } = dispatcher;
  const server = security === undefined ? createServer(sessionOptions) : createTlsServer(security);
  const peers = new WeakMap<object, TlsPeer>();
  const sessions = new Set<ServerHttp2Session>();
  const calls = new Set<LeanServerCall>();
  server.on("session", (session) => {
    sessions.add(session);
    if (security !== undefined) peers.set(session, readPeer(session, security));
    session.on("close", () => sessions.delete(session));
    session.on("error", (error) => ports.logger.debug("rpc.session_failed", { message: error.message }));
    configureSession(session, ports.timers);
  });
  server.on("stream", (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    const method = dispatcher.methods.get(headers[":path"] ?? "");
    if (method === undefined) return refuseUnknown(stream);
    const peer = peers.get(stream.session ?? stream);
    const requestId = headers[requestIdHeader];
    const call = new LeanServerCall(stream, headers, {
      requestId: typeof requestId === "string" && requestId !== "" ? requestId : toHex(ports.random.bytes(8)),
      timers: ports.timers,
      caller: peer !== undefined && "identity" in peer ? peer.identity : undefined,
    });
    const refusal = dispatcher.refusalOf(method.path, peer, call.peer);
    if (refusal !== undefined) return call.end(refusal);
    calls.add(call);
    method.answer(call, wireCodec).then(
      () => calls.delete(call),
      (error: unknown) => ports.logger.error("rpc.answer_failed", { message: String(error) }),
    );
  });
  const host = options.address.slice(0, options.address.lastIndexOf(":"));
  const port = await bind(server, options.address);
  let closing: Promise<void> | undefined;
  return {
    address: `${host}:${port}`,
    close: (graceMs = 0) => {
      closing ??= closeServer({ server, sessions, calls, timers: ports.timers, graceMs });
      return closing;
    },
  };
}

const sessionOptions = { settings: http2Settings, maxSessionMemory: sessionMemoryMb };

/**
 * Accepts connections with any certificate or none, so that each call can be refused with an explanation. A failed
 * handshake would not give one.
 */
function createTlsServer(security: NetworkSecurity): Http2SecureServer {
  const current = (): { readonly ca: string; readonly cert: string; readonly key: string } => {
    const { authority, own } = must(security.current(), "who serves has a certificate");
    const { certificate, privateKey } = must(own, "who serves has a certificate");
    return { ca: authority, cert: certificate, key: privateKey };
  };
  const handshake = { minVersion: "TLSv1.3", requestCert: true, rejectUnauthorized: false } as const;
  const server = createSecureServer({ ...sessionOptions, ...handshake, ...current() });
  security.onChanged(() => server.setSecureContext({ minVersion: "TLSv1.3", ...current() }));
  return server;
}

function bind(server: Http2Server | Http2SecureServer, address: string): Promise<number> {
  const split = address.lastIndexOf(":");
  return new Promise((resolve, reject) => {
    server.once("error", (cause) =>
      reject(new HoldfastError("precondition", `cannot listen on ${address}; choose a free port`, { cause })),
    );
    server.listen(Number(address.slice(split + 1)), address.slice(0, split), () => {
      const bound = must(server.address(), "a server that listens has an address");
      resolve(typeof bound === "string" ? 0 : bound.port);
    });
  });
}

/** Refuses new connections. Calls in progress get `graceMs`, then they end with `unavailable`. */
async function closeServer(deps: {
  readonly server: Http2Server | Http2SecureServer;
  readonly sessions: ReadonlySet<ServerHttp2Session>;
  readonly calls: ReadonlySet<LeanServerCall>;
  readonly timers: Timers;
  readonly graceMs: number;
}): Promise<void> {
  const closed = new Promise<void>((resolve) => deps.server.close(() => resolve()));
  for (const session of deps.sessions) session.close();
  const ending = deps.timers.after(deps.graceMs, () => {
    for (const call of [...deps.calls]) call.endByServer();
  });
  const cutting = deps.timers.after(deps.graceMs + lastAnswersMs, () => {
    for (const session of [...deps.sessions]) session.destroy();
  });
  await closed;
  ending.cancel();
  cutting.cancel();
}

const responseHeaders = { ":status": 200, "content-type": "application/grpc+proto" };

function refuseUnknown(stream: ServerHttp2Stream): void {
  stream.on("error", () => undefined);
  stream.respond({ ...responseHeaders, "grpc-status": String(grpcStatus.unimplemented) }, { endStream: true });
  stream.resume();
}

interface CallInfo {
  readonly requestId: string;
  readonly timers: Timers;
  readonly caller: PeerIdentity | undefined;
}

class LeanServerCall implements ServerCall {
  readonly requestId: string;
  readonly peer: string;
  readonly caller: PeerIdentity | undefined;
  readonly #stream: ServerHttp2Stream;
  readonly #channel: MessageChannel;
  readonly #controller = new AbortController();
  readonly #deadline: { cancel(): void } | undefined;
  readonly #timers: Timers;
  readonly #takesWholeAnswer: boolean;
  #isEnded = false;
  #trailers: Record<string, string> = { "grpc-status": "0" };

  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, given: CallInfo) {
    this.#stream = stream;
    this.caller = given.caller;
    this.requestId = given.requestId;
    this.#timers = given.timers;
    this.#takesWholeAnswer = wholeAnswerHeader in headers;
    const socket = stream.session?.socket;
    this.peer = socket === undefined ? "" : `${socket.remoteAddress}:${socket.remotePort}`;
    this.#channel = new MessageChannel(stream, {
      timers: given.timers,
      onBroken: (error) => this.end(error),
      beforeWrite: () => {
        if (!stream.headersSent) stream.respond(responseHeaders, { waitForTrailers: true });
      },
    });
    stream.on("wantTrailers", () => stream.sendTrailers(this.#trailers));
    // The close event follows and is handled below.
    stream.on("error", () => undefined);
    stream.on("close", () => {
      this.#deadline?.cancel();
      if (!this.#isEnded) this.#controller.abort();
    });
    const timeoutMs = parseTimeout(headers["grpc-timeout"]?.toString());
    if (timeoutMs !== undefined) {
      this.#deadline = given.timers.after(timeoutMs, () => {
        this.end(
          new HoldfastError("deadline", "the deadline passed; the request may or may not have been carried out"),
        );
        this.#controller.abort();
      });
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  async receive(): Promise<Uint8Array | undefined> {
    const message = await this.#channel.receive();
    if (message === undefined && this.#isOver()) throw callerGone();
    return message;
  }

  async send(message: EncodedMessage): Promise<void> {
    if (this.#isOver()) throw callerGone();
    await this.#channel.send(message);
    if (this.#isOver()) throw callerGone();
  }

  end(error?: HoldfastError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#deadline?.cancel();
    if (this.#stream.destroyed || this.#stream.closed) return;
    if (error !== undefined) this.#trailers = trailersOf(error, this.requestId);
    else if (this.#takesWholeAnswer && !this.#stream.headersSent)
      this.#stream.respond({ ...responseHeaders, [wholeAnswerHeader]: String(this.#channel.gatheredBytes) });
    this.#channel.flush();
    if (this.#stream.headersSent) {
      this.#stream.end();
    } else {
      this.#stream.respond({ ...responseHeaders, ...this.#trailers }, { endStream: true });
    }
    this.#discardRest();
  }

  /** Ends the call because the server stops. The client may retry with another server. */
  endByServer(): void {
    this.end(new HoldfastError("unavailable", "the server is stopping; try another one or try again in a moment"));
    this.#controller.abort();
  }

  /** Ignores data that the client still sends. If it does not stop soon, the stream is closed. */
  #discardRest(): void {
    this.#channel.abandon();
    this.#stream.resume();
    const stop = this.#timers.after(uselessSendingMs, () => this.#stream.close(constants.NGHTTP2_NO_ERROR));
    this.#stream.once("close", () => stop.cancel());
  }

  #isOver(): boolean {
    return this.#isEnded || this.#controller.signal.aborted || this.#stream.destroyed;
  }
}

function trailersOf(error: HoldfastError, requestId: string): Record<string, string> {
  const { status, message, detail } = toWireError(error, requestId);
  return {
    "grpc-status": String(status),
    "grpc-message": encodeURIComponent(message),
    [errorTrailer]: Buffer.from(detail).toString("base64"),
  };
}
