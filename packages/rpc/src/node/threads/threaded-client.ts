import { BoundSocket } from "node:net";
import { create } from "@bufbuild/protobuf";
import { errorMessageOf, joinAddress, must, splitAddress, type HoldfastError } from "@holdfast/base";
import { AnnounceConnectionRequestSchema, BulkConnectionService } from "@holdfast/proto/rpc/v1/rpc";
import type { Random, Timer, Timers } from "@holdfast/runtime";
import { callOver, clientStopping, type ClientCall, type EncodedMessage, type OpenCall } from "../../binding/call.ts";
import { bindClient, type WireTransport } from "../../binding/client-binding.ts";
import { wireCodec } from "../../binding/message-codec.ts";
import { watchCaller } from "../../binding/watch-caller.ts";
import type { PeerRole } from "../../peer-identity.ts";
import { connectMsMax } from "../client-tls.ts";
import type { Http2Connection } from "../http2/http2-client.ts";
import type { NetworkSecurity } from "../network-security.ts";
import { canUseThreads, type ThreadPorts } from "./connection-threads.ts";
import { connectionLost, snapshotOf, unpackError, type CallNotice } from "./link-protocol.ts";
import { LinkFlow, ThreadLink, type LinkedCall } from "./thread-link.ts";

export interface ThreadedClientOptions extends ThreadPorts {
  readonly random: Random;
  readonly security?: NetworkSecurity;
}

/** A server's file data moves to a thread once this much has been requested within `startPeriodMs`. */
const threadedBytesMin = 16 * 1024 * 1024;
const startPeriodMs = 2_000;
/** The connection is closed if less than `threadedBytesMin` was requested in a period of this length. */
const keepPeriodMs = 12_000;
/** What a call counts for if it does not state its size. Such calls copy whole chunks. */
const unknownCallBytes = 4 * 1024 * 1024;

interface Target {
  readonly address: string;
  readonly role: PeerRole;
}

/**
 * A connection for file data that runs on a thread, and exists only while much data is being transferred (ADR 94). No
 * call waits for it or is interrupted by its end: calls use the main thread's connection whenever this one is not
 * ready, and it closes only after its last call.
 */
export class ThreadedClient implements WireTransport {
  readonly codec = wireCodec;
  readonly #target: Target;
  readonly #mainConnection: Http2Connection;
  readonly #options: ThreadedClientOptions;
  readonly #calls = new Set<ThreadedCall>();
  #link: ThreadLink | undefined;
  #review: Timer | undefined;
  #callCount = 0;
  #periodStartMs = 0;
  #periodBytes = 0;
  #isAnnouncing = false;
  #isClosed = false;

  /** `mainConnection` is the main thread's connection for file data to the same server. */
  constructor(target: Target, mainConnection: Http2Connection, options: ThreadedClientOptions) {
    this.#target = target;
    this.#mainConnection = mainConnection;
    this.#options = options;
  }

  /** Counts a call with this much data. Returns this transport if it is ready to carry the call. */
  transportFor(dataBytes = unknownCallBytes): WireTransport | undefined {
    this.#periodBytes += dataBytes;
    const state = this.#link?.state;
    if (state === "connected") return this;
    if (state === "connecting" || this.#isAnnouncing) return undefined;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#periodStartMs > startPeriodMs) [this.#periodStartMs, this.#periodBytes] = [nowMs, dataBytes];
    if (this.#periodBytes >= threadedBytesMin && canUseThreads(this.#options)) void this.#connect();
    return undefined;
  }

  open(open: OpenCall): ClientCall {
    const link = must(this.#link, "a transport is used only after `transportFor` has returned it");
    const call = new ThreadedCall(link, ++this.#callCount, () => this.#calls.delete(call));
    this.#calls.add(call);
    call.start(open, this.#options.timers);
    return call;
  }

  /** Closes the connection. Calls in progress fail with `unavailable`. */
  close(): void {
    this.#isClosed = true;
    for (const call of [...this.#calls]) call.cancel(clientStopping());
    this.#review?.cancel();
    this.#link?.close();
  }

  /** Never rejects. After a failure, calls stay on the main thread until they have reached the threshold again. */
  async #connect(): Promise<void> {
    // Both connections must have the same IP addresses, or the server would not recognise the new one.
    const addresses = this.#mainConnection.addresses();
    if (addresses === undefined) return;
    this.#isAnnouncing = true;
    let socket: BoundSocket | undefined;
    try {
      socket = new BoundSocket({ host: addresses.local });
      await this.#announce(socket.address().port);
    } catch (error) {
      this.#options.logger.debug("rpc.announcement_failed", { reason: errorMessageOf(error) });
      return socket?.close();
    } finally {
      this.#isAnnouncing = false;
      this.#periodBytes = 0;
    }
    if (this.#isClosed) socket.close();
    else this.#startLink(socket, joinAddress(addresses.remote, splitAddress(this.#target.address).port));
  }

  async #announce(sourcePort: number): Promise<void> {
    const chooseMain = () => () => this.#mainConnection;
    const client = bindClient(BulkConnectionService, this.#target.address, chooseMain, this.#options.random);
    const request = create(AnnounceConnectionRequestSchema, { sourcePort });
    await client.announceConnection(request, { timeoutMs: connectMsMax });
  }

  #startLink(socket: BoundSocket, address: string): void {
    const { security, timers } = this.#options;
    const job = { kind: "connect", socket, address, role: this.#target.role, security: snapshotOf(security) } as const;
    const link = new ThreadLink(job, this.#options);
    this.#link = link;
    this.#review?.cancel();
    const review = timers.every(keepPeriodMs, () => {
      if (this.#periodBytes < threadedBytesMin || link.state === "connecting") link.retire();
      this.#periodBytes = 0;
    });
    this.#review = review;
    void link.closed.then(() => review.cancel());
  }
}

/** The client's side of a call whose HTTP/2 stream is on a thread. */
class ThreadedCall implements ClientCall, LinkedCall {
  readonly #link: ThreadLink;
  readonly #callId: number;
  readonly #flow: LinkFlow;
  readonly #onEnded: () => void;
  #unwatch: (() => void) | undefined;

  constructor(link: ThreadLink, callId: number, onEnded: () => void) {
    this.#link = link;
    this.#callId = callId;
    this.#flow = new LinkFlow(link, callId);
    this.#onEnded = onEnded;
  }

  start(open: OpenCall, timers: Timers): void {
    const { path, requestId, timeoutMs, traceparent } = open;
    this.#link.add(this.#callId, this);
    this.#unwatch = watchCaller(open, timers, this);
    if (!this.#flow.isClosed)
      this.#link.order({ kind: "open", callId: this.#callId, open: { path, requestId, timeoutMs, traceparent } });
  }

  async send(message: EncodedMessage): Promise<void> {
    await this.#flow.send(message);
    if (this.#flow.isClosed) throw callOver();
  }

  finish(): void {
    if (!this.#flow.isClosed) this.#link.order({ kind: "finish", callId: this.#callId });
  }

  receive(): Promise<Uint8Array | undefined> {
    return this.#flow.inbox.take();
  }

  cancel(error: HoldfastError): void {
    if (this.#flow.isClosed) return;
    this.#flow.inbox.abandon(() => error);
    this.#end();
  }

  hear(notice: CallNotice): void {
    if (notice.kind === "message") this.#flow.take(notice);
    if (notice.kind !== "received") return;
    const { error } = notice;
    this.#flow.inbox.end(error && (() => unpackError(error)));
    this.#end();
  }

  lose(): void {
    this.#flow.inbox.end(connectionLost);
    this.#end();
  }

  #end(): void {
    this.#flow.close();
    this.#unwatch?.();
    this.#link.end(this.#callId);
    this.#onEnded();
  }
}
