import { InFlightMap, isHoldfastError, type HoldfastError } from "@holdfast/base";
import { MultiplexService, type Frame } from "@holdfast/proto/rpc/v1/rpc";
import type { Clock, Timers } from "@holdfast/runtime";
import type { ClientCall, EncodedMessage, OpenCall } from "../../binding/call.ts";
import { pathOf, type WireTransport } from "../../binding/client-binding.ts";
import { wireCodec } from "../../binding/message-codec.ts";
import { watchCaller } from "../../binding/watch-caller.ts";
import { fromWireError } from "../../errors/wire-error.ts";
import { grpcStatus } from "../../errors/code-table.ts";
import { CallFlow } from "./call-flow.ts";
import { decodeFrames } from "./frame-codec.ts";
import { FrameWriter } from "./frame-writer.ts";

/** How long a server that has refused the stream is not asked for it again. */
const refusedMs = 10_000;
const uint32Max = 2 ** 32 - 1;

/** Keeps the shared stream of one connection. */
export class MultiplexClient {
  readonly #connection: WireTransport;
  readonly #ports: { readonly clock: Clock; readonly timers: Timers };
  #stream: SharedStream | undefined;
  #notBeforeMs = -Infinity;

  constructor(connection: WireTransport, ports: { readonly clock: Clock; readonly timers: Timers }) {
    this.#connection = connection;
    this.#ports = ports;
  }

  /**
   * Returns the stream if it takes calls now, and opens one if there is none. Meanwhile calls get streams of their own,
   * so none waits for it or has to be repeated.
   */
  usable(): WireTransport | undefined {
    if (this.#stream !== undefined) return this.#stream.takesCalls ? this.#stream : undefined;
    const { clock, timers } = this.#ports;
    if (clock.monotonicMs() < this.#notBeforeMs) return undefined;
    const path = pathOf(MultiplexService.method.multiplex);
    const carrier = this.#connection.open({ path, requestId: "multiplex", timeoutMs: undefined, signal: undefined });
    const stream = new SharedStream(carrier, timers, (error) => {
      if (this.#stream !== stream) return;
      this.#stream = undefined;
      if (error !== undefined && !isHoldfastError(error, "unavailable"))
        this.#notBeforeMs = clock.monotonicMs() + refusedMs;
    });
    this.#stream = stream;
    return undefined;
  }
}

class SharedStream implements WireTransport {
  readonly codec = wireCodec;
  readonly #writer: FrameWriter;
  readonly #timers: Timers;
  readonly #onRetired: (error?: unknown) => void;
  readonly #calls = new InFlightMap<number, MultiplexedCall>();
  #lastCallId = 0;
  #isReady = false;

  /** `onRetired` is called when it takes no more calls, perhaps twice. */
  constructor(carrier: ClientCall, timers: Timers, onRetired: (error?: unknown) => void) {
    this.#writer = new FrameWriter(carrier, timers);
    this.#timers = timers;
    this.#onRetired = onRetired;
    void this.#read(carrier);
  }

  /** A congested stream takes none, because frames of calls that were given up would pile up in it. */
  get takesCalls(): boolean {
    return this.#isReady && !this.#writer.isCongested;
  }

  open(open: OpenCall): ClientCall {
    do this.#lastCallId = (this.#lastCallId % uint32Max) + 1;
    while (this.#calls.has(this.#lastCallId));
    const call = new MultiplexedCall(this.#lastCallId, this.#writer, this.#calls);
    call.start(open, this.#timers);
    return call;
  }

  async #read(carrier: ClientCall): Promise<void> {
    let cause: unknown;
    try {
      for (let bytes = await carrier.receive(); bytes !== undefined; bytes = await carrier.receive())
        for (const frame of decodeFrames(bytes)) this.#take(frame);
    } catch (error) {
      cause = error;
    }
    this.#onRetired(cause);
    const reason = cause instanceof Error ? cause.message : "the stream ended";
    const error = isHoldfastError(cause, "unavailable")
      ? cause
      : fromWireError(grpcStatus.unavailable, reason, undefined);
    carrier.cancel(error);
    for (const call of this.#calls.values()) call.end(error);
  }

  #take(frame: Frame): void {
    if (frame.callId !== 0) this.#calls.get(frame.callId)?.take(frame);
    else if (frame.isClosing) this.#onRetired();
    else this.#isReady = true;
  }
}

class MultiplexedCall implements ClientCall {
  readonly #callId: number;
  readonly #writer: FrameWriter;
  readonly #calls: InFlightMap<number, MultiplexedCall>;
  readonly #flow: CallFlow;
  #unwatch: (() => void) | undefined;
  #isOver = false;

  /** It is in `calls` from `start` until its end. */
  constructor(callId: number, writer: FrameWriter, calls: InFlightMap<number, MultiplexedCall>) {
    this.#callId = callId;
    this.#writer = writer;
    this.#calls = calls;
    this.#flow = new CallFlow(callId, writer);
  }

  start(open: OpenCall, timers: Timers): void {
    this.#calls.set(this.#callId, this);
    const frame = this.#writer.add(this.#callId);
    frame.path = open.path;
    frame.requestId = open.requestId;
    if (open.timeoutMs !== undefined) frame.timeoutMs = Math.min(Math.max(1, Math.ceil(open.timeoutMs)), uint32Max);
    this.#unwatch = watchCaller(open, timers, this);
  }

  send(message: EncodedMessage): Promise<void> {
    return this.#flow.send(message);
  }

  finish(): void {
    if (!this.#isOver) this.#writer.add(this.#callId).isLast = true;
  }

  receive(): Promise<Uint8Array | undefined> {
    return this.#flow.inbox.take();
  }

  cancel(error: HoldfastError): void {
    if (!this.#close()) return;
    this.#writer.add(this.#callId).isCancelled = true;
    this.#flow.inbox.abandon(() => error);
  }

  take(frame: Frame): void {
    this.#flow.take(frame);
    if (frame.isLast)
      this.end(frame.error.length === 0 ? undefined : fromWireError(grpcStatus.unknown, "", frame.error));
  }

  /** Ends the call after the answers that have come. */
  end(error: HoldfastError | undefined): void {
    if (this.#close()) this.#flow.inbox.end(error && (() => error));
  }

  #close(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#calls.delete(this.#callId);
    this.#unwatch?.();
    this.#flow.close();
    return true;
  }
}
