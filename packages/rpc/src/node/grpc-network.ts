import type { DescService } from "@bufbuild/protobuf";
import { assert, HoldfastError, splitAddress } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import type { EncodedMessage } from "../binding/call.ts";
import { bindClient, type Transport } from "../binding/client-binding.ts";
import type { Listener, Network } from "../network.ts";
import { roleServing } from "../permissions.ts";
import type { ServedService, ServiceClient } from "../service.ts";
import { DirectClient } from "./direct/direct-client.ts";
import { LocalListener } from "./direct/local-listener.ts";
import { Dispatcher, type DispatcherOptions } from "./dispatcher.ts";
import { GrpcConnection } from "./grpc-client.ts";
import { listenGrpc } from "./grpc-server.ts";
import { LeanConnection } from "./lean/lean-client.ts";
import { listenLean } from "./lean/lean-server.ts";

export interface GrpcNetworkOptions extends DispatcherOptions {
  readonly timers: Timers;
  /** False sends calls by gRPC even to listeners of this process; for tests of gRPC. Default true. */
  readonly hasDirectCalls?: boolean;
  /**
   * Which services use our own transport instead of grpc-js: all (default), only those for file data, or none. Both are
   * compatible.
   */
  readonly leanFor?: "bulk" | "everything" | "nothing";
  /** Allows connections without encryption. An administrator sets it if nobody else uses this network or machine. */
  readonly isTrustedNetwork?: boolean;
}

/** Services that transport file data. */
const bulkServices: ReadonlySet<string> = new Set(["holdfast.chunk.v1.ChunkDataService"]);

interface Connection extends Transport<EncodedMessage, Uint8Array> {
  close(): void;
}

/**
 * The `Network` port over gRPC (HTTP/2) with mutual TLS. Without certificates it refuses to work (`precondition`)
 * unless the network is declared as trusted; that includes loopback, which every user of the machine can reach. There
 * are separate connections for file data and for small calls, so that these do not wait. Our own transport needs half
 * the CPU of grpc-js for a unary call (a 1 KiB file took 3.9 ms instead of 6.2 ms in the whole cluster). A listener
 * uses it for all its services if it uses it for one. Calls to a listener of the same process go directly to its handlers.
 */
export function createGrpcNetwork(options: GrpcNetworkOptions): Network {
  assert(options.security === undefined || (options.leanFor ?? "everything") === "everything", "only lean speaks TLS");
  return new GrpcNetwork(options);
}

class GrpcNetwork implements Network {
  readonly #options: GrpcNetworkOptions;
  readonly #direct: DirectClient | undefined;
  readonly #connections = new Map<string, Connection>();
  readonly #clients = new Map<DescService, Map<string, unknown>>();
  #isClosed = false;

  constructor(options: GrpcNetworkOptions) {
    this.#options = options;
    this.#direct = options.hasDirectCalls === false ? undefined : new DirectClient(options);
  }

  client<S extends DescService>(service: S, address: string): ServiceClient<S> {
    let byAddress = this.#clients.get(service);
    if (byAddress === undefined) this.#clients.set(service, (byAddress = new Map<string, unknown>()));
    if (!byAddress.has(address)) byAddress.set(address, this.#createClient(service, address));
    // It was made for this service.
    return byAddress.get(address) as ServiceClient<S>;
  }

  async listen(address: string, services: readonly ServedService[]): Promise<Listener> {
    const ports = this.#options;
    this.#requireSafe(address, "Listening on");
    const dispatcher = new Dispatcher(services, ports);
    const isForLean = ports.security !== undefined || services.some(({ service }) => this.#isLean(service));
    const remote = await (isForLean ? listenLean : listenGrpc)({ address, dispatcher, ports });
    const local = new LocalListener(remote.address, dispatcher, ports);
    let closing: Promise<unknown> | undefined;
    return {
      address: remote.address,
      close: async (graceMs = 0) => {
        await (closing ??= Promise.all([local.close(graceMs), remote.close(graceMs)]));
      },
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#direct?.close();
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #createClient<S extends DescService>(service: S, address: string): ServiceClient<S> {
    const target = splitAddress(address);
    const role = roleServing(service.typeName);
    const route = (_method: unknown, path: string): Transport<unknown, unknown> => {
      if (this.#isClosed) throw new HoldfastError("unavailable", "this process is stopping and makes no new calls");
      this.#requireSafe(address, "Talking to");
      return this.#direct?.transportTo(target, path, role) ?? this.#connectionTo(address, service);
    };
    return bindClient(service, route, this.#options.random);
  }

  #connectionTo(address: string, service: DescService): Connection {
    const { clock, timers, security } = this.#options;
    const key = `${bulkServices.has(service.typeName) ? "bulk" : "control"} ${address}`;
    const known = this.#connections.get(key);
    if (known !== undefined) return known;
    const secured = security === undefined ? undefined : { security, role: roleServing(service.typeName) };
    const made = this.#isLean(service)
      ? new LeanConnection(address, timers, secured)
      : new GrpcConnection(address, clock);
    this.#connections.set(key, made);
    return made;
  }

  #isLean(service: DescService): boolean {
    const { leanFor = "everything" } = this.#options;
    return leanFor === "everything" || (leanFor === "bulk" && bulkServices.has(service.typeName));
  }

  #requireSafe(address: string, deed: string): void {
    if (this.#options.security !== undefined || this.#options.isTrustedNetwork === true) return;
    throw new HoldfastError(
      "precondition",
      `${deed} ${address} in the clear is refused, and this process has no certificate. Nothing was changed. ` +
        "Give it the cluster's authority, or say --trusted-network if nobody else is on this network and this machine.",
    );
  }
}
