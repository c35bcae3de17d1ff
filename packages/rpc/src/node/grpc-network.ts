import type { DescService } from "@bufbuild/protobuf";
import { assert, HoldfastError } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import { bindClient } from "../binding/client-binding.ts";
import type { Network } from "../network.ts";
import type { ClientByteCall, OpenCall } from "../binding/byte-call.ts";
import { GrpcConnection } from "./grpc-client.ts";
import { listenGrpc } from "./grpc-server.ts";
import { LeanConnection, type SecuredPeer } from "./lean/lean-client.ts";
import { listenLean } from "./lean/lean-server.ts";
import { roleServing } from "../permissions.ts";
import type { NetworkSecurity } from "./network-security.ts";

export interface GrpcNetworkOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Maximum number of concurrent calls per listener; more are refused with `tooBusy`. Default 4096. */
  readonly callsMax?: number;
  /**
   * Which services use our own transport instead of grpc-js: all (default), only those for file data, or none. Both are
   * compatible.
   */
  readonly leanFor?: "bulk" | "everything" | "nothing";
  /** Mutual TLS. Undefined = no encryption, which is only allowed on a trusted network. */
  readonly security?: NetworkSecurity;
  /** Allows connections without encryption. An administrator sets it if nobody else uses this network or machine. */
  readonly isTrustedNetwork?: boolean;
}

/** Services that transport file data. */
const bulkServices: ReadonlySet<string> = new Set(["holdfast.chunk.v1.ChunkDataService"]);

interface Connection {
  open(call: OpenCall): ClientByteCall;
  close(): void;
}

/**
 * The `Network` port over gRPC (HTTP/2) with mutual TLS. Without certificates it refuses to work (`precondition`)
 * unless the network is declared as trusted; that includes loopback, which every user of the machine can reach. There
 * are separate connections for file data and for small calls, so that these do not wait. Our own transport needs half
 * the CPU of grpc-js for a unary call (a 1 KiB file took 3.9 ms instead of 6.2 ms in the whole cluster). A listener
 * uses it for all its services if it uses it for one.
 */
export function createGrpcNetwork(options: GrpcNetworkOptions): Network {
  const connections = new Map<string, Connection>();
  const leanFor = options.leanFor ?? "everything";
  const isLean = (service: DescService): boolean =>
    leanFor === "everything" || (leanFor === "bulk" && bulkServices.has(service.typeName));
  let isClosed = false;
  const { security } = options;
  const securedPeer = ({ typeName }: DescService): SecuredPeer | undefined =>
    security === undefined ? undefined : { security, role: roleServing(typeName) };
  assert(security === undefined || leanFor === "everything", "only the lean transport speaks TLS");
  const requireSafe = (address: string, deed: string): void => {
    if (security !== undefined || options.isTrustedNetwork === true) return;
    throw new HoldfastError(
      "precondition",
      `${deed} ${address} in the clear is refused, and this process has no certificate. Nothing was changed. ` +
        "Give it the cluster's authority, or say --trusted-network if nobody else is on this network and this machine.",
    );
  };
  const connectionTo = (address: string, service: DescService): Connection => {
    if (isClosed) throw new HoldfastError("unavailable", "this process is stopping and makes no new calls");
    requireSafe(address, "Talking to");
    const key = `${bulkServices.has(service.typeName) ? "bulk" : "control"} ${address}`;
    const known = connections.get(key);
    if (known !== undefined) return known;
    const made = isLean(service)
      ? new LeanConnection(address, options.timers, securedPeer(service))
      : new GrpcConnection(address, options.clock);
    connections.set(key, made);
    return made;
  };
  return {
    client: (service, address) =>
      bindClient(service, (call) => connectionTo(address, service).open(call), options.random),
    listen: async (address, services) => {
      requireSafe(address, "Listening on");
      const isForLean = security !== undefined || services.some(({ service }) => isLean(service));
      const listen = isForLean ? listenLean : listenGrpc;
      const secured = security === undefined ? {} : { security };
      return listen({ address, services, ports: options, callsMax: options.callsMax ?? 4096, ...secured });
    },
    close: async () => {
      isClosed = true;
      for (const connection of connections.values()) connection.close();
      connections.clear();
    },
  };
}
