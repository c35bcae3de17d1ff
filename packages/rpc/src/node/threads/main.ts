// The program of a connection thread (ADR 94). It runs TLS, HTTP/2 and gRPC's framing for the connections that the main
// thread assigns to it, and knows nothing about methods or permissions.
import type { ClientHttp2Session } from "node:http2";
import { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { parentPort, type MessagePort } from "node:worker_threads";
import { must, splitAddress } from "@holdfast/base";
import { createNodeRandom, createNodeTimers } from "@holdfast/runtime/thread";
import type { OpenCall } from "../../binding/call.ts";
import { ClientTls } from "../client-tls.ts";
import { Http2ClientCall, startSession } from "../http2/http2-client.ts";
import { Http2Server, type CallAcceptor } from "../http2/http2-server.ts";
import { ServerTls } from "../server-tls.ts";
import { CallRelay } from "./call-relay.ts";
import { connectionLost, Outbox, packError } from "./link-protocol.ts";
import type { Assignment, ConnectJob, Notice, Order, ServeJob } from "./link-protocol.ts";

const timers = createNodeTimers();
const random = createNodeRandom();

/** One connection, and this thread's end of its link. */
class Connection {
  readonly #port: MessagePort;
  readonly #outbox: Outbox<Notice>;
  readonly #relays = new Map<number, CallRelay>();
  readonly #socket: Socket;
  readonly #disconnected = Promise.withResolvers<void>();
  /** The socket that carries HTTP/2. A server has it only after the TLS handshake. */
  #carrier: Socket | undefined;
  #session: ClientHttp2Session | undefined;
  #server: Http2Server | undefined;

  constructor({ job, port }: Assignment) {
    this.#port = port;
    this.#outbox = new Outbox(port, timers);
    this.#socket = job.kind === "connect" ? new Socket({ handle: job.socket }) : job.socket;
    this.#socket.on("error", (error) => this.#outbox.add({ kind: "failed", reason: error.message }));
    this.#socket.on("close", () => {
      this.#outbox.add({ kind: "retired" });
      this.#disconnected.resolve();
    });
    if (job.kind === "connect") this.#connect(job);
    else this.#serve(job);
  }

  /** Carries out an order of the main thread. */
  obey(order: Order): void {
    if (order.kind === "open") return this.#open(order.callId, { ...order.open, signal: undefined });
    if (order.kind === "drain") return this.#carrier === undefined ? this.#destroy() : this.#server?.drain();
    if (order.kind === "close") {
      this.#destroy();
      return void this.#disconnected.promise.then(() => this.#port.close());
    }
    const relay = this.#relays.get(order.callId);
    if (relay === undefined && order.kind === "send") this.#outbox.add({ kind: "released", loanId: order.loanId });
    relay?.obey(order);
    if (order.kind === "end") this.#relays.delete(order.callId);
  }

  #connect({ address, role, security }: ConnectJob): void {
    const socket = this.#socket.connect(splitAddress(address));
    const tls = security && new ClientTls({ clusterId: security.clusterId, current: () => security.credentials });
    this.#carrier = tls === undefined ? socket : connectTls({ socket, ...tls.optionsFor(role), ALPNProtocols: ["h2"] });
    this.#session = startSession(this.#carrier, address, timers);
    this.#session.once("remoteSettings", () => this.#outbox.add({ kind: "connected" }));
    this.#session.on("error", (error: Error) => this.#outbox.add({ kind: "failed", reason: error.message }));
    this.#session.on("goaway", () => this.#outbox.add({ kind: "retired" }));
    this.#session.on("close", () => this.#outbox.add({ kind: "retired" }));
  }

  #open(callId: number, open: OpenCall): void {
    const session = must(this.#session, "only clients open calls");
    if (session.closed || session.destroyed)
      return this.#outbox.add({ kind: "received", callId, error: packError(connectionLost()) });
    const call = new Http2ClientCall(session, open, timers);
    this.#relays.set(callId, new CallRelay(callId, call, this.#outbox));
  }

  #serve({ paths, security }: ServeJob): void {
    let callCount = 0;
    const accept: CallAcceptor["accept"] = (path, call, tlsPeer) => {
      const callId = ++callCount;
      const { requestId, traceparent, peer } = call;
      this.#outbox.add({ kind: "arrival", callId, path, tlsPeer, requestId, traceparent, peer });
      call.signal.addEventListener("abort", () => this.#outbox.add({ kind: "aborted", callId }));
      this.#relays.set(callId, new CallRelay(callId, call, this.#outbox));
    };
    const onFailed = (reason: string): void => this.#outbox.add({ kind: "failed", reason });
    const server = new Http2Server({ security, paths, accept }, { timers, random, onFailed });
    this.#server = server;
    const start = (socket: Socket): void => server.accept((this.#carrier = socket));
    // A transferred socket does not read until it is asked to, and HTTP/2 does not ask.
    this.#socket.read(0);
    if (security === undefined) start(this.#socket);
    else new ServerTls(security.credentials, start).accept(this.#socket);
  }

  #destroy(): void {
    // A TLS socket must be destroyed before the TCP socket that it wraps.
    this.#carrier?.destroy();
    this.#socket.destroy();
  }
}

must(parentPort, "this program runs in a worker thread").on("message", (assignment: Assignment) => {
  const connection = new Connection(assignment);
  assignment.port.on("message", (orders: readonly Order[]) => {
    for (const order of orders) connection.obey(order);
  });
});
