import type { DescService } from "@bufbuild/protobuf";
import { backOffMs, isHoldfastError, must, toHex, type HoldfastError } from "@holdfast/base";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import { retryClassOf } from "./errors/code-table.ts";
import type { Network } from "./network.ts";
import { OpenAttempts } from "./open-attempts.ts";
import type { CallOptions, ServiceClient } from "./service.ts";

export interface LeaderCallerOptions {
  /** host:port of all masters known; a function if they can change. Never empty. */
  readonly addresses: readonly string[] | (() => readonly string[]);
  readonly network: Network;
  readonly timers: Timers;
  readonly random: Random;
  readonly clock: Clock;
  /** Time limit of a single attempt before another master is asked. Default 5 s. */
  readonly tryTimeoutMs?: number;
  /** Asks a master whether it leads. With this, an attempt at a silent master ends as soon as another one says so. */
  readonly isLeading?: (address: string) => Promise<boolean>;
}

export type LeaderCall<S extends DescService, T> = (client: ServiceClient<S>, options: CallOptions) => Promise<T>;

export interface LeaderCallOptions {
  /** Time limit over all attempts. Default 15 s. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /** The same for all attempts; random if undefined. */
  readonly requestId?: string;
}

/** Sends requests to the leading master and finds it when it changes. */
export interface LeaderCaller {
  /**
   * Calls the leader. Repeats the call, with backoff and the same request id, after `notLeader`, `unavailable`,
   * `tooBusy` or a timeout, until the deadline. So `call` must be safe to repeat; masters answer a repeated request id
   * with the first outcome. Errors: `cancelled`, a refusal of the leader, or after the deadline the last retryable
   * error. A `notLeader` does not replace an earlier, more informative error.
   */
  call<S extends DescService, T>(service: S, call: LeaderCall<S, T>, options?: LeaderCallOptions): Promise<T>;
  /** The master that probably leads; used to open a stream. If it does not lead, it redirects. */
  leaderAddress(): string;
  /** Records the new leader, or with undefined that the current one does not answer. */
  learn(leaderAddress: string | undefined): void;
  /** Calls `listener` when another master has answered a call than the time before. Returns a function that ends this. */
  onNewLeader(listener: () => void): () => void;
}

/** An election takes about half a second, so longer pauses would noticeably delay the caller. */
const retrying = { minMs: 20, maxMs: 120 };

/** Creates a leader caller. It starts with the first address. */
export function createLeaderCaller(options: LeaderCallerOptions): LeaderCaller {
  const { addresses: given, timers, isLeading } = options;
  const addresses = typeof given === "function" ? given : () => given;
  const believed = new LeaderGuess(addresses);
  const attempts = isLeading && new OpenAttempts({ timers, addresses, isLeading });
  return {
    leaderAddress: () => believed.address,
    learn: (leaderAddress) => believed.learn(leaderAddress),
    onNewLeader: (listener) => believed.onNewLeader(listener),
    call: (service, call, limits = {}) => callLeader({ options, believed, attempts, service, call, limits }),
  };
}

/** Chooses the master to ask: the one last named as leader, otherwise the next in the list. */
class LeaderGuess {
  readonly #addresses: () => readonly string[];
  readonly #listeners = new Set<() => void>();
  #position = 0;
  #hint: string | undefined;
  #lastAnswering: string | undefined;

  constructor(addresses: () => readonly string[]) {
    this.#addresses = addresses;
  }

  get address(): string {
    const addresses = this.#addresses();
    return this.#hint ?? must(addresses[this.#position % addresses.length], "there is a master to ask");
  }

  learn(leaderAddress: string | undefined): void {
    const failed = this.address;
    const isNews = leaderAddress !== undefined && leaderAddress !== failed;
    // Two masters may name each other as leader. Then ask the next one.
    if (!isNews) this.#position++;
    this.#hint = isNews ? leaderAddress : undefined;
    // A machine without power would cost a second timeout.
    if (this.address === failed) this.#position++;
  }

  onNewLeader(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  noteAnswer(address: string): void {
    if (address === this.#lastAnswering) return;
    this.#lastAnswering = address;
    for (const listener of this.#listeners) listener();
  }
}

interface LeaderRequest<S extends DescService, T> {
  readonly options: LeaderCallerOptions;
  readonly believed: LeaderGuess;
  readonly attempts: OpenAttempts | undefined;
  readonly service: S;
  readonly call: LeaderCall<S, T>;
  readonly limits: LeaderCallOptions;
}

async function callLeader<S extends DescService, T>({
  options,
  believed,
  attempts,
  service,
  call,
  limits,
}: LeaderRequest<S, T>): Promise<T> {
  const { clock, network, random, timers } = options;
  const deadlineMs = clock.monotonicMs() + (limits.timeoutMs ?? 15_000);
  const requestId = limits.requestId ?? toHex(random.bytes(16));
  const signal = limits.signal === undefined ? {} : { signal: limits.signal };
  let telling: HoldfastError | undefined;
  for (let tries = 0; ; tries++) {
    const address = believed.address;
    const leftMs = deadlineMs - clock.monotonicMs();
    try {
      const timeoutMs = Math.max(1, Math.min(leftMs, options.tryTimeoutMs ?? 5_000));
      const attempt = call(network.client(service, address), { requestId, timeoutMs, ...signal });
      const answer = await (attempts?.wait(address, attempt) ?? attempt);
      believed.noteAnswer(address);
      return answer;
    } catch (error) {
      if (!isRetryable(error) || limits.signal?.aborted === true) throw error;
      if (telling === undefined || error.kind !== "notLeader") telling = error;
      const hint = error.leaderAddress;
      // Another call may have found the leader meanwhile; keep that newer result.
      if (believed.address === address && error.kind !== "tooBusy") believed.learn(hint);
      const pauseMs = hint !== undefined && tries === 0 ? 0 : backOffMs(retrying, tries, random.fraction());
      if (clock.monotonicMs() + pauseMs >= deadlineMs) throw telling;
      if (pauseMs > 0) await timers.sleep(pauseMs, limits.signal);
    }
  }
}

function isRetryable(error: unknown): error is HoldfastError {
  if (!isHoldfastError(error)) return false;
  // A `deadline` error is only that of one attempt; the loop checks the total deadline.
  return error.kind === "deadline" || retryClassOf(error.kind) !== "never";
}
