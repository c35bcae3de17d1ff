import type { DescService } from "@bufbuild/protobuf";
import type { ServedService, ServiceClient } from "./service.ts";

/**
 * Port for calls between processes of a cluster: gRPC in production (`@holdfast/rpc/node`), a simulated network in
 * tests (`@holdfast/rpc/sim`).
 *
 * Each side has its own messages, with one exception: a byte array of more than 4 KiB may be the same memory for sender
 * and receiver. Neither may change it while the other can still read it.
 */
export interface Network {
  /**
   * Creates a client for a service at host:port. This is cheap: connections are shared, opened on first use and
   * reopened after a failure.
   */
  client<S extends DescService>(service: S, address: string): ServiceClient<S>;
  /** Serves on host:port; port 0 = any free one. Errors: `precondition` if the port is taken. */
  listen(address: string, services: readonly ServedService[]): Promise<Listener>;
  /** Closes all outgoing connections. Calls in progress fail with `unavailable`. */
  close(): Promise<void>;
}

export interface Listener {
  /** The actual host:port. */
  readonly address: string;
  /** Refuses new calls, and ends open ones after `graceMs` with `unavailable`. */
  close(graceMs?: number): Promise<void>;
}
