import { setMaxListeners } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { HoldfastError, ignoringInstancesOf, isLoopbackUrl } from "@holdfast/base";

const patienceMs = 2000;

/** Watches the gateway in use while a command runs, and moves on to another when it is not ready within 2 s. */
export class Failover {
  /** The gateway for new requests. */
  server: string;
  readonly #servers: readonly string[];
  readonly #tell: (sentence: string) => void;
  #leaving = new AbortController();

  /** A token that travelled encrypted, or only to loopback as into a tunnel, is never sent in the clear over a network. */
  constructor(server: string, others: readonly string[], tell: (sentence: string) => void) {
    this.server = server;
    this.#servers = [...new Set([server, ...others.filter((url) => isProtected(url) || !isProtected(server))])];
    this.#tell = tell;
  }

  /** Chooses a gateway, and goes on watching it. Costs nothing if only one is known. */
  async start(): Promise<void> {
    if (this.#servers.length < 2) return;
    await this.#look();
    void this.#watch();
  }

  /** Calls back with an `unavailable` error when the present gateway is given up. Returns a function that ends this. */
  onLeft(listener: (error: HoldfastError) => void): () => void {
    const { signal } = this.#leaving;
    const onAbort = (): void => listener(new HoldfastError("unavailable", "The gateway went away. Try again."));
    setMaxListeners(0, signal);
    signal.addEventListener("abort", onAbort);
    return () => signal.removeEventListener("abort", onAbort);
  }

  async #watch(): Promise<void> {
    for (;;) {
      await delay(1000, undefined, { ref: false });
      await this.#look();
    }
  }

  async #look(): Promise<void> {
    if ((await firstToSay("ready", "readyz", [this.server])) !== undefined) return;
    // The present one is asked again with the others: during an election none is ready, and then all are.
    let next = await firstToSay("ready", "readyz", this.#servers);
    // With too few nodes for uploads none is ready either, but files can still be read.
    next ??= (await firstToSay("ok", "healthz", [this.server])) ?? (await firstToSay("ok", "healthz", this.#servers));
    if (next === undefined || next === this.server) return;
    this.#tell(`${this.server} does not answer; going on with ${next}.`);
    this.server = next;
    this.#leaving.abort();
    this.#leaving = new AbortController();
  }
}

function isProtected(url: string): boolean {
  return url.startsWith("https:") || isLoopbackUrl(url);
}

function firstToSay(word: string, path: string, servers: readonly string[]): Promise<string | undefined> {
  const ask = async (server: string): Promise<string> => {
    const response = await fetch(`${server}/${path}`, { signal: AbortSignal.timeout(patienceMs), redirect: "error" });
    const text = await response.text();
    if (text !== `${word}\n`) throw new Error(text);
    return server;
  };
  // `Promise.any` rejects with an `AggregateError` if no server gives the expected answer.
  return Promise.any(servers.map(ask)).catch(ignoringInstancesOf(AggregateError));
}
