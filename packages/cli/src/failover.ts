import { getEventListeners, setMaxListeners } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { HoldfastError, ignoringInstancesOf, isLoopbackUrl } from "@holdfast/base";

const probeTimeoutMs = 2_000;
const probeIntervalMs = 1_000;
/** The response body that a gateway sends for each successful probe. */
const probeAnswers = { readyz: "ready\n", healthz: "ok\n" } as const;

/**
 * Monitors the current gateway while a command sends requests. If that gateway fails a readiness probe or does not answer within
 * 2 s, the command switches to another gateway.
 */
export class Failover {
  /** The gateway for new requests. */
  server: string;
  readonly #servers: readonly string[];
  readonly #notify: (sentence: string) => void;
  #leaving = new AbortController();
  #isWatching = false;
  #hasNewRequests = false;

  /**
   * If `server` uses HTTPS or a loopback address (which may be a tunnel), the other gateways must do so too, or they
   * are ignored. This ensures that a failover never sends the user's token over an unencrypted network connection.
   */
  constructor(server: string, others: readonly string[], notify: (sentence: string) => void) {
    this.server = server;
    this.#servers = [...new Set([server, ...others.filter((url) => isProtected(url) || !isProtected(server))])];
    this.#notify = notify;
  }

  /** Chooses a gateway. If only one gateway is known, no requests are sent. */
  async start(): Promise<void> {
    if (this.#servers.length > 1) await this.#check();
  }

  /**
   * Calls `listener` with an `unavailable` error when the command switches away from the current gateway. Returns a
   * function that removes the listener.
   */
  onLeft(listener: (error: HoldfastError) => void): () => void {
    const { signal } = this.#leaving;
    const onAbort = (): void =>
      listener(new HoldfastError("unavailable", "The gateway stopped responding. Try again."));
    setMaxListeners(0, signal);
    signal.addEventListener("abort", onAbort);
    this.#hasNewRequests = true;
    if (this.#servers.length > 1 && !this.#isWatching) void this.#watch();
    return () => signal.removeEventListener("abort", onAbort);
  }

  /** Ends when the requests do, so that a command that only waits, such as `sync`, costs nothing. */
  async #watch(): Promise<void> {
    this.#isWatching = true;
    while (this.#hasNewRequests || getEventListeners(this.#leaving.signal, "abort").length > 0) {
      this.#hasNewRequests = false;
      await delay(probeIntervalMs, undefined, { ref: false });
      await this.#check();
    }
    this.#isWatching = false;
  }

  async #check(): Promise<void> {
    if ((await firstToPass("readyz", [this.server])) !== undefined) return;
    // Probe the current gateway again together with the others, because during an election all gateways become unready
    // and then ready at the same time.
    let next = await firstToPass("readyz", this.#servers);
    // If too few nodes are online for uploads, no gateway is ready, although files can still be read. In that case,
    // accept any gateway that is running.
    next ??= (await firstToPass("healthz", [this.server])) ?? (await firstToPass("healthz", this.#servers));
    if (next === undefined || next === this.server) return;
    this.#notify(`${this.server} is not responding. Continuing with ${next}.`);
    this.server = next;
    this.#leaving.abort();
    this.#leaving = new AbortController();
  }
}

function isProtected(url: string): boolean {
  return url.startsWith("https:") || isLoopbackUrl(url);
}

/** Returns the first server that passes a probe, or undefined if none does. */
function firstToPass(probe: keyof typeof probeAnswers, servers: readonly string[]): Promise<string | undefined> {
  const ask = async (server: string): Promise<string> => {
    const response = await fetch(`${server}/${probe}`, {
      signal: AbortSignal.timeout(probeTimeoutMs),
      redirect: "error",
    });
    const text = await response.text();
    if (text !== probeAnswers[probe]) throw new Error(text);
    return server;
  };
  // `Promise.any` rejects with an `AggregateError` if no server gives the expected answer.
  return Promise.any(servers.map(ask)).catch(ignoringInstancesOf(AggregateError));
}
