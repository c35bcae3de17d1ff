import type { Socket } from "node:net";
import { create } from "@bufbuild/protobuf";
import type { HoldfastError } from "@holdfast/base";
import { AnnounceConnectionResponseSchema, BulkConnectionService } from "@holdfast/proto/rpc/v1/rpc";
import { callerGone, type EncodedMessage, type RemoteCall } from "../../binding/call.ts";
import type { PeerIdentity } from "../../peer-identity.ts";
import { serve, type ServedService } from "../../service.ts";
import { connectMsMax } from "../client-tls.ts";
import type { Dispatcher } from "../dispatcher.ts";
import { identityOf } from "../tls-peer.ts";
import { canUseThreads, type ThreadPorts } from "./connection-threads.ts";
import { packError, snapshotOf, type Arrival, type CallNotice } from "./link-protocol.ts";
import { LinkFlow, ThreadLink, type LinkedCall } from "./thread-link.ts";

/** Older announcements are forgotten if more than this many are waiting for their connections. */
const announcementsMax = 256;
/** `freeRequests` leaves smaller messages to the garbage collector. */
const freedBytesMin = 256 * 1024;

/**
 * Serves the connections for file data of one listener on threads (ADR 94). Their calls are still authorised and
 * handled on the main thread. Node can move a socket to a thread only before anything has been read from it, so clients
 * announce the port that they will connect from.
 */
export class ThreadedServer {
  /** The service that receives the announcements. */
  readonly announcements: ServedService = serve(BulkConnectionService, {
    announceConnection: async ({ sourcePort }, { peer }) => {
      this.#expect(`${peer.slice(0, peer.lastIndexOf(":"))}:${sourcePort}`);
      return create(AnnounceConnectionResponseSchema);
    },
  });
  readonly #ports: ThreadPorts;
  /** The time at which each announcement expires, by the client's address and port. The oldest comes first. */
  readonly #expiriesMs = new Map<string, number>();
  readonly #links = new Set<ThreadLink>();

  constructor(ports: ThreadPorts) {
    this.#ports = ports;
  }

  /** Moves a newly accepted socket to a thread if it was announced. Returns false if the caller must serve it. */
  takeIfAnnounced(socket: Socket, dispatcher: Dispatcher): boolean {
    const client = `${socket.remoteAddress}:${socket.remotePort}`;
    const expiryMs = this.#expiriesMs.get(client);
    this.#expiriesMs.delete(client);
    if (expiryMs === undefined || expiryMs < this.#ports.clock.monotonicMs()) return false;
    if (!canUseThreads(this.#ports)) return false;
    const job = { kind: "serve", socket, paths: dispatcher.paths, security: snapshotOf(dispatcher.security) } as const;
    const link = new ThreadLink(job, this.#ports, (arrival) =>
      dispatcher.accept(arrival.path, new ThreadedServerCall(link, arrival), arrival.tlsPeer),
    );
    this.#links.add(link);
    void link.closed.then(() => this.#links.delete(link));
    return true;
  }

  /** Closes each connection when its calls have ended, and resolves when all are closed. */
  async drain(): Promise<void> {
    for (const link of this.#links) link.order({ kind: "drain" });
    await Promise.all([...this.#links].map(({ closed }) => closed));
  }

  /** Destroys all connections. */
  destroy(): void {
    for (const link of this.#links) link.close();
  }

  #expect(client: string): void {
    const [oldest] = this.#expiriesMs.keys();
    if (oldest !== undefined && this.#expiriesMs.size >= announcementsMax) this.#expiriesMs.delete(oldest);
    this.#expiriesMs.set(client, this.#ports.clock.monotonicMs() + connectMsMax);
  }
}

/** The server's side of a call whose HTTP/2 stream is on a thread. That thread also watches the call's deadline. */
class ThreadedServerCall implements RemoteCall, LinkedCall {
  readonly requestId: string;
  readonly traceparent: string | undefined;
  readonly peer: string;
  readonly caller: PeerIdentity | undefined;
  readonly #link: ThreadLink;
  readonly #callId: number;
  readonly #flow: LinkFlow;
  readonly #controller = new AbortController();
  /** The large requests. Each has a buffer of its own, which the thread has transferred. */
  readonly #buffers: WeakRef<ArrayBuffer>[] = [];
  #isEnded = false;

  constructor(link: ThreadLink, { callId, requestId, traceparent, peer, tlsPeer }: Arrival) {
    this.requestId = requestId;
    this.traceparent = traceparent;
    this.peer = peer;
    this.caller = identityOf(tlsPeer);
    this.#link = link;
    this.#callId = callId;
    this.#flow = new LinkFlow(link, callId);
    link.add(callId, this);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  readonly freeRequests = (): void => {
    for (const buffer of this.#buffers.splice(0)) buffer.deref()?.transfer(0);
  };

  async receive(): Promise<Uint8Array | undefined> {
    const message = await this.#flow.inbox.take();
    if (message === undefined && this.#flow.isClosed) throw callerGone();
    if (message !== undefined && message.length >= freedBytesMin)
      this.#buffers.push(new WeakRef(message.buffer as ArrayBuffer));
    return message;
  }

  async send(message: EncodedMessage): Promise<void> {
    await this.#flow.send(message);
    if (this.#flow.isClosed) throw callerGone();
  }

  end(error?: HoldfastError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#flow.close();
    this.#flow.inbox.abandon(callerGone);
    this.#link.end(this.#callId, error && packError(error));
  }

  abort(error: HoldfastError): void {
    this.end(error);
    this.#controller.abort();
  }

  hear(notice: CallNotice): void {
    if (notice.kind === "message") return this.#flow.take(notice);
    if (notice.kind === "aborted" || notice.error !== undefined) this.#flow.close();
    if (notice.kind === "aborted") this.#controller.abort();
    else this.#flow.inbox.end();
  }

  lose(): void {
    this.abort(callerGone());
  }
}
