import type { HoldfastError } from "@holdfast/base";
import { limitWarnings } from "@holdfast/observability";
import { bindServices, type ServedMethod, type ServerPorts } from "../binding/server-binding.ts";
import type { ServedService } from "../service.ts";
import type { NetworkSecurity } from "./network-security.ts";
import { refusalFor, type TlsPeer } from "./tls-peer.ts";

export interface DispatcherOptions extends ServerPorts {
  /** Maximum number of concurrent calls per listener; more are refused with `tooBusy`. Default 4096. */
  readonly callsMax?: number;
  /** Mutual TLS. Undefined = no encryption, and everybody may call; that is only allowed on a trusted network. */
  readonly security?: NetworkSecurity;
}

/** The methods of a listener and who may call them, whichever way a call arrives. */
export class Dispatcher {
  readonly methods: ReadonlyMap<string, ServedMethod>;
  readonly security: NetworkSecurity | undefined;
  readonly #warn: ReturnType<typeof limitWarnings>;

  constructor(services: readonly ServedService[], options: DispatcherOptions) {
    this.methods = bindServices(services, options, options.callsMax ?? 4096);
    this.security = options.security;
    this.#warn = limitWarnings(options.logger, options.clock);
  }

  /** Returns and logs the error for a call that this client may not make; undefined if it may. `from` is for the log. */
  refusalOf(path: string, peer: TlsPeer | undefined, from: string): HoldfastError | undefined {
    if (this.security === undefined) return undefined;
    const refusal = refusalFor(path, peer ?? { flaw: "The connection is gone." }, this.security);
    if (refusal !== undefined) this.#warn("rpc.call_refused", { path, peer: from, reason: refusal.message });
    return refusal;
  }
}
