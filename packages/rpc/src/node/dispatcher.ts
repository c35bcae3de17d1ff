import { HoldfastError } from "@holdfast/base";
import { limitWarnings } from "@holdfast/observability";
import { MultiplexService } from "@holdfast/proto/rpc/v1/rpc";
import type { Timers } from "@holdfast/runtime";
import { serverStopping, type RemoteCall } from "../binding/call.ts";
import { pathOf } from "../binding/client-binding.ts";
import { wireCodec } from "../binding/message-codec.ts";
import { bindServices, callsMaxDefault, type ServedMethod, type ServerPorts } from "../binding/server-binding.ts";
import { unknownMethod } from "../errors/wire-error.ts";
import type { ServedService } from "../service.ts";
import { MultiplexServer } from "./multiplex/multiplex-server.ts";
import type { NetworkSecurity } from "./network-security.ts";
import { refusalFor, type TlsPeer } from "./tls-peer.ts";

export interface DispatcherOptions extends ServerPorts {
  readonly timers: Timers;
  /**
   * The maximum number of concurrent calls for each listener. Additional calls are refused with `tooBusy`. The default
   * is 4096.
   */
  readonly callsMax?: number;
  /**
   * The settings for mutual TLS. Without them, nothing is encrypted and anybody may make calls, so the network must be
   * trusted.
   */
  readonly security?: NetworkSecurity;
}

const multiplexPath = pathOf(MultiplexService.method.multiplex);
/**
 * The maximum number of shared streams per listener. Each peer opens one shared stream, and peers beyond this limit use
 * a separate stream for each call instead.
 */
const sharedStreamsMax = 4096;

/** Passes incoming calls to the methods of a listener and checks permissions, for every transport. */
export class Dispatcher {
  readonly methods: ReadonlyMap<string, ServedMethod>;
  /** The paths that can be called over gRPC: the path of each method, and the path of the shared stream. */
  readonly paths: ReadonlySet<string>;
  readonly security: NetworkSecurity | undefined;
  readonly #options: DispatcherOptions;
  readonly #warn: ReturnType<typeof limitWarnings>;
  readonly #calls = new Set<RemoteCall>();
  readonly #sharedStreams = new Set<MultiplexServer>();
  #isDraining = false;

  constructor(services: readonly ServedService[], options: DispatcherOptions) {
    this.methods = bindServices(services, options, options.callsMax ?? callsMaxDefault);
    this.paths = new Set([...this.methods.keys(), multiplexPath]);
    this.security = options.security;
    this.#options = options;
    this.#warn = limitWarnings(options.logger, options.clock);
  }

  /**
   * Checks whether a client may make a call. Returns undefined if it may, and otherwise logs and returns the error.
   * `from` identifies the client in the log.
   */
  refusalOf(path: string, peer: TlsPeer | undefined, from: string): HoldfastError | undefined {
    if (this.security === undefined) return undefined;
    const refusal = refusalFor(path, peer ?? { rejection: "The connection has closed." }, this.security);
    if (refusal !== undefined) this.#warn("rpc.call_refused", { path, peer: from, reason: refusal.message });
    return refusal;
  }

  /** Answers or refuses a gRPC stream. */
  accept(path: string, call: RemoteCall, peer: TlsPeer | undefined): void {
    if (path !== multiplexPath) return this.#answer(path, call, peer);
    const refusal = this.refusalOf(path, peer, call.peer);
    if (refusal !== undefined) return call.end(refusal);
    if (this.#isDraining) return call.end(serverStopping());
    if (this.#sharedStreams.size >= sharedStreamsMax)
      return call.end(
        new HoldfastError("tooBusy", "Too many shared streams are open. Use a separate stream for each call."),
      );
    const stream = new MultiplexServer(call, this.#options, (innerPath, inner) => this.#answer(innerPath, inner, peer));
    this.#sharedStreams.add(stream);
    void stream.run().then(() => this.#sharedStreams.delete(stream));
  }

  /** Begins a graceful shutdown: each shared stream is closed when its calls have ended. */
  drain(): void {
    this.#isDraining = true;
    for (const stream of this.#sharedStreams) stream.drain();
  }

  /** Ends all calls that came from other processes with an `unavailable` error. */
  abortCalls(): void {
    for (const call of this.#calls) call.abort(serverStopping());
  }

  #answer(path: string, call: RemoteCall, peer: TlsPeer | undefined): void {
    const method = this.methods.get(path);
    if (method === undefined) return call.end(unknownMethod());
    const refusal = this.refusalOf(path, peer, call.peer);
    if (refusal !== undefined) return call.end(refusal);
    this.#calls.add(call);
    void method.answer(call, wireCodec).then(() => this.#calls.delete(call));
  }
}
