import { networkInterfaces } from "node:os";
import { InFlightSet, splitAddress } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";
import { serverStopping } from "../../binding/call.ts";
import type { Dispatcher } from "../dispatcher.ts";
import type { DirectCall } from "./direct-call.ts";

/** The listeners of this process, by port. Several listeners can use the same port on different addresses. */
const listenersByPort = new Map<number, readonly LocalListener[]>();

/** How long the machine's IP addresses are cached. Reading them is slow, but they can change. */
const ownHostsCacheMs = 5000;

/**
 * The part of a listener that accepts calls from within the same process. While the listener is open, it can be looked
 * up with `LocalListener.at`.
 */
export class LocalListener {
  readonly dispatcher: Dispatcher;
  readonly #host: string;
  readonly #port: number;
  readonly #ports: { readonly clock: Clock; readonly timers: Timers };
  readonly #calls = new InFlightSet<DirectCall>();
  #ownHosts: { readonly atMs: number; readonly hosts: ReadonlySet<string> } | undefined;
  #onIdle: (() => void) | undefined;

  /** `address` is the host:port to which the listener is bound. */
  constructor(address: string, dispatcher: Dispatcher, ports: { readonly clock: Clock; readonly timers: Timers }) {
    ({ host: this.#host, port: this.#port } = splitAddress(address));
    this.dispatcher = dispatcher;
    this.#ports = ports;
    listenersByPort.set(this.#port, [...(listenersByPort.get(this.#port) ?? []), this]);
  }

  /** Returns the listener in this process that serves the given address, or undefined if there is none. */
  static at({ host, port }: { readonly host: string; readonly port: number }): LocalListener | undefined {
    return listenersByPort.get(port)?.find((listener) => listener.#isReachedAt(host));
  }

  add(call: DirectCall): void {
    this.#calls.add(call);
  }

  delete(call: DirectCall): void {
    this.#calls.delete(call);
    if (this.#calls.size === 0) this.#onIdle?.();
  }

  /** Stops accepting calls. Calls in progress have `graceMs` to finish, and then fail with `unavailable`. */
  async close(graceMs: number): Promise<void> {
    const others = listenersByPort.get(this.#port)?.filter((listener) => listener !== this) ?? [];
    if (others.length === 0) listenersByPort.delete(this.#port);
    else listenersByPort.set(this.#port, others);
    if (this.#calls.size === 0) return;
    const ending = this.#ports.timers.after(graceMs, () => {
      for (const call of this.#calls.values()) call.cancel(serverStopping());
    });
    await new Promise<void>((resolve) => (this.#onIdle = resolve));
    ending.cancel();
  }

  /**
   * Whether a connection to this host would reach the listener. Host names are not resolved, so a call that uses
   * another name for this machine goes through gRPC.
   */
  #isReachedAt(host: string): boolean {
    if (host === this.#host) return true;
    if (this.#host !== "0.0.0.0" && this.#host !== "::") return false;
    const nowMs = this.#ports.clock.monotonicMs();
    if (this.#ownHosts === undefined || nowMs - this.#ownHosts.atMs > ownHostsCacheMs)
      this.#ownHosts = { atMs: nowMs, hosts: ownHosts(this.#host === "::") };
    return this.#ownHosts.hosts.has(host);
  }
}

function ownHosts(isWithIpv6: boolean): ReadonlySet<string> {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((ofInterface) => ofInterface ?? []);
    return new Set(addresses.filter(({ family }) => isWithIpv6 || family === "IPv4").map(({ address }) => address));
  } catch {
    // Some sandboxes do not allow listing the network interfaces.
    return new Set(["127.0.0.1"]);
  }
}
