import { networkInterfaces } from "node:os";
import { InFlightSet, splitAddress } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";
import { serverStopping } from "../../binding/call.ts";
import type { Dispatcher } from "../dispatcher.ts";
import type { DirectCall } from "./direct-call.ts";

/** The listeners of this process by port. Several can have one port, on different addresses of the machine. */
const listenersByPort = new Map<number, readonly LocalListener[]>();

/** Asking the system for the machine's addresses is slow, and they can change. */
const ownHostsKeptMs = 5000;

/** The side of a listener that takes calls from its own process. It can be found from its creation until `close`. */
export class LocalListener {
  readonly dispatcher: Dispatcher;
  readonly #host: string;
  readonly #port: number;
  readonly #ports: { readonly clock: Clock; readonly timers: Timers };
  readonly #calls = new InFlightSet<DirectCall>();
  #ownHosts: { readonly atMs: number; readonly hosts: ReadonlySet<string> } | undefined;
  #onIdle: (() => void) | undefined;

  /** `address`: the host:port that is bound. */
  constructor(address: string, dispatcher: Dispatcher, ports: { readonly clock: Clock; readonly timers: Timers }) {
    ({ host: this.#host, port: this.#port } = splitAddress(address));
    this.dispatcher = dispatcher;
    this.#ports = ports;
    listenersByPort.set(this.#port, [...(listenersByPort.get(this.#port) ?? []), this]);
  }

  /** The listener of this process that a connection to this address would reach, if there is one. */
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

  /** Takes no more calls. Those in progress get `graceMs`, then they end with `unavailable`. */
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

  /** Names are not resolved: a call to another name of this machine travels by gRPC. */
  #isReachedAt(host: string): boolean {
    if (host === this.#host) return true;
    if (this.#host !== "0.0.0.0" && this.#host !== "::") return false;
    const nowMs = this.#ports.clock.monotonicMs();
    if (this.#ownHosts === undefined || nowMs - this.#ownHosts.atMs > ownHostsKeptMs)
      this.#ownHosts = { atMs: nowMs, hosts: ownHosts(this.#host === "::") };
    return this.#ownHosts.hosts.has(host);
  }
}

function ownHosts(isWithIpv6: boolean): ReadonlySet<string> {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((ofInterface) => ofInterface ?? []);
    return new Set(addresses.filter(({ family }) => isWithIpv6 || family === "IPv4").map(({ address }) => address));
  } catch {
    // Some sandboxes forbid the question.
    return new Set(["127.0.0.1"]);
  }
}
