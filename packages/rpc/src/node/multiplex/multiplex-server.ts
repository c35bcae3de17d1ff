import { HoldfastError, InFlightMap } from "@holdfast/base";
import { MultiplexService, type Frame } from "@holdfast/proto/rpc/v1/rpc";
import type { Timer, Timers } from "@holdfast/runtime";
import {
  callerGone,
  deadlinePassed,
  serverStopping,
  timeoutMsMax,
  type EncodedMessage,
  type RemoteCall,
} from "../../binding/call.ts";
import { pathOf } from "../../binding/client-binding.ts";
import { LazyAbort } from "../../binding/lazy-abort.ts";
import { toHoldfastError, toWireError, type IncidentPorts } from "../../errors/wire-error.ts";
import type { PeerIdentity } from "../../peer-identity.ts";
import { CallFlow } from "./call-flow.ts";
import { decodeFrames } from "./frame-codec.ts";
import { controlCallId, FrameWriter } from "./frame-writer.ts";

/** The server's side of one shared stream. It turns frames into calls. */
export class MultiplexServer {
  readonly carrier: RemoteCall;
  readonly writer: FrameWriter;
  readonly timers: Timers;
  readonly #ports: IncidentPorts;
  readonly #accept: (path: string, call: RemoteCall) => void;
  readonly #calls = new InFlightMap<number, MultiplexedCall>();
  #isClosing = false;

  /** `accept` is called for each new call, and must answer or refuse it. */
  constructor(
    carrier: RemoteCall,
    ports: IncidentPorts & { readonly timers: Timers },
    accept: (path: string, call: RemoteCall) => void,
  ) {
    this.carrier = carrier;
    this.writer = new FrameWriter(carrier, ports.timers);
    this.timers = ports.timers;
    this.#ports = ports;
    this.#accept = accept;
  }

  /** Serves until the stream ends, and then aborts its calls. Never rejects. */
  async run(): Promise<void> {
    const { carrier, writer } = this;
    writer.add(controlCallId);
    try {
      for (let bytes = await carrier.receive(); bytes !== undefined; bytes = await carrier.receive()) {
        for (const frame of decodeFrames(bytes)) this.#take(frame);
        // Back-pressure: stop reading requests while the client does not read its responses.
        if (writer.isCongested) await writer.written();
      }
      carrier.end();
    } catch (error) {
      const method = pathOf(MultiplexService.method.multiplex);
      carrier.end(toHoldfastError(error, this.#ports, { method, requestId: carrier.requestId }));
    }
    for (const call of this.#calls.values()) call.abort(callerGone());
  }

  /** Refuses new calls, and ends the stream once the calls in progress have finished. */
  drain(): void {
    this.#isClosing = true;
    this.writer.add(controlCallId).isClosing = true;
    this.#endIfDrained();
  }

  /** Called by each call of this stream when it ends. */
  onEnded(callId: number): void {
    this.#calls.delete(callId);
    this.#endIfDrained();
  }

  #endIfDrained(): void {
    if (this.#isClosing && this.#calls.size === 0) void this.writer.written().then(() => this.carrier.end());
  }

  #take(frame: Frame): void {
    if (frame.isCancelled) return this.#calls.get(frame.callId)?.abort(callerGone());
    if (frame.path === "") return this.#calls.get(frame.callId)?.take(frame);
    if (frame.callId === controlCallId || this.#calls.has(frame.callId))
      throw new HoldfastError(
        "invalidArgument",
        "A new call has an id that is already in use, so the stream was closed.",
      );
    const call = new MultiplexedCall(frame, this);
    this.#calls.set(frame.callId, call);
    call.take(frame);
    if (this.#isClosing) call.abort(serverStopping());
    else this.#accept(frame.path, call);
  }
}

class MultiplexedCall implements RemoteCall {
  readonly requestId: string;
  readonly traceparent: string | undefined;
  readonly peer: string;
  readonly caller: PeerIdentity | undefined;
  readonly #callId: number;
  readonly #server: MultiplexServer;
  readonly #flow: CallFlow;
  readonly #abort = new LazyAbort();
  readonly #deadline: Timer | undefined;
  #isEnded = false;

  constructor({ callId, requestId, traceparent, timeoutMs }: Frame, server: MultiplexServer) {
    this.requestId = requestId === "" ? server.carrier.requestId : requestId;
    this.traceparent = traceparent === "" ? undefined : traceparent;
    this.peer = server.carrier.peer;
    this.caller = server.carrier.caller;
    this.#callId = callId;
    this.#server = server;
    this.#flow = new CallFlow(callId, server.writer);
    if (timeoutMs > 0)
      this.#deadline = server.timers.after(Math.min(timeoutMs, timeoutMsMax), () => this.abort(deadlinePassed()));
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  take(frame: Frame): void {
    this.#flow.take(frame);
    if (frame.isLast) this.#flow.inbox.end();
  }

  receive(): Promise<Uint8Array | undefined> {
    return this.#flow.inbox.take();
  }

  send(message: EncodedMessage): Promise<void> {
    return this.#flow.send(message);
  }

  end(error?: HoldfastError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#deadline?.cancel();
    this.#flow.close();
    this.#flow.inbox.abandon(callerGone);
    const frame = this.#server.writer.add(this.#callId);
    frame.isLast = true;
    if (error !== undefined) frame.error = toWireError(error, this.requestId).detail;
    this.#server.onEnded(this.#callId);
  }

  abort(error: HoldfastError): void {
    if (this.#isEnded) return;
    this.end(error);
    this.#abort.abort();
  }
}
