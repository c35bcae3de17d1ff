import type { DescService } from "@bufbuild/protobuf";
import { backOffMs, isHoldfastError, must, toHex, type HoldfastError } from "@holdfast/base";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import { retryClassOf } from "./errors/code-table.ts";
import type { Network } from "./network.ts";
import { OpenAttempts } from "./open-attempts.ts";
import type { CallOptions, ServiceClient } from "./service.ts";

export interface LeaderCallerOptions {
  /** The host:port of every known master, or a function if the list can change. It must not be empty. */
  readonly addresses: readonly string[] | (() => readonly string[]);
  readonly network: Network;
  readonly timers: Timers;
  readonly random: Random;
  readonly clock: Clock;
  /** How long to wait for one master before trying another. The default is 5 s. */
  readonly tryTimeoutMs?: number;
  /**
   * Asks a master whether it is the leader. If this function is provided, a call to an unresponsive master is abandoned
   * as soon as another master claims leadership.
   */
  readonly isLeading?: (address: string) => Promise<boolean>;
}

export type LeaderCall<S extends DescService, T> = (client: ServiceClient<S>, options: CallOptions) => Promise<T>;

export interface LeaderCallOptions extends Pick<CallOptions, "span"> {
  /** The time limit for all attempts together. The default is 15 s. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /** The request id that all attempts share. The default is a random id. */
  readonly requestId?: string;
}

/** Sends requests to the leader among the masters, and finds the new leader after an election. */
export interface LeaderCaller {
  /**
   * Calls the leader. After `notLeader`, `unavailable`, `tooBusy` or a timeout, the call is retried with backoff until
   * the deadline, so `call` must be safe to repeat. All attempts have the same request id, so the masters carry out the
   * request only once.
   *
   * Throws `cancelled`, or the error with which the leader refused the request. Once the deadline has passed, it throws
   * the most recent error, preferring any other error to `notLeader`.
   */
  call<S extends DescService, T>(service: S, call: LeaderCall<S, T>, options?: LeaderCallOptions): Promise<T>;
  /**
   * The address of the presumed leader, for opening a stream. If that master is not the leader, it redirects the
   * caller.
   */
  leaderAddress(): string;
  /** Records the address of the new leader. Pass undefined to report that the presumed leader does not respond. */
  learn(leaderAddress: string | undefined): void;
  /**
   * Calls `listener` whenever a call is answered by a different master from the previous one. Returns a function that
   * unsubscribes.
   */
  onNewLeader(listener: () => void): () => void;
}

/** The backoff between attempts. An election takes about half a second, so longer pauses would delay the caller. */
const retryBackOff = { minMs: 20, maxMs: 120 };
const timeoutMsDefault = 15_000;
const tryTimeoutMsDefault = 5_000;

/** Creates a leader caller. It starts with the first address. */
export function createLeaderCaller(options: LeaderCallerOptions): LeaderCaller {
  const { addresses: given, timers, isLeading } = options;
  const addresses = typeof given === "function" ? given : () => given;
  const leader = new LeaderGuess(addresses);
  const attempts = isLeading && new OpenAttempts({ timers, addresses, isLeading });
  return {
    leaderAddress: () => leader.address,
    learn: (leaderAddress) => leader.learn(leaderAddress),
    onNewLeader: (listener) => leader.onNewLeader(listener),
    call: (service, call, limits = {}) => callLeader({ options, leader, attempts, service, call, limits }),
  };
}

/** Chooses which master to call: the master that was last named as the leader, or else the next master in the list. */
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
    const isOtherLeader = leaderAddress !== undefined && leaderAddress !== failed;
    // If a master names no leader, or names itself, move on to the next master in the list.
    if (!isOtherLeader) this.#position++;
    this.#hint = isOtherLeader ? leaderAddress : undefined;
    // Skip the master that just failed. If its machine is offline, asking it again would cost another timeout.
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
  readonly leader: LeaderGuess;
  readonly attempts: OpenAttempts | undefined;
  readonly service: S;
  readonly call: LeaderCall<S, T>;
  readonly limits: LeaderCallOptions;
}

async function callLeader<S extends DescService, T>({
  options,
  leader,
  attempts,
  service,
  call,
  limits,
}: LeaderRequest<S, T>): Promise<T> {
  const { clock, network, random, timers } = options;
  const deadlineMs = clock.monotonicMs() + (limits.timeoutMs ?? timeoutMsDefault);
  const requestId = limits.requestId ?? toHex(random.bytes(16));
  const signal = limits.signal === undefined ? {} : { signal: limits.signal };
  let mostInformative: HoldfastError | undefined;
  for (let attemptCount = 0; ; attemptCount++) {
    const address = leader.address;
    const remainingMs = deadlineMs - clock.monotonicMs();
    try {
      const timeoutMs = Math.max(1, Math.min(remainingMs, options.tryTimeoutMs ?? tryTimeoutMsDefault));
      const attempt = call(network.client(service, address), { requestId, timeoutMs, span: limits.span, ...signal });
      const answer = await (attempts?.wait(address, attempt) ?? attempt);
      leader.noteAnswer(address);
      return answer;
    } catch (error) {
      if (!isRetryable(error) || limits.signal?.aborted === true) throw error;
      if (mostInformative === undefined || isMoreInformative(error, mostInformative)) mostInformative = error;
      const hint = error.leaderAddress;
      // Update the presumed leader only if it is still the master that failed, because another call may have found the
      // new leader in the meantime.
      if (leader.address === address && error.kind !== "tooBusy") leader.learn(hint);
      const pauseMs =
        hint !== undefined && attemptCount === 0 ? 0 : backOffMs(retryBackOff, attemptCount, random.fraction());
      if (clock.monotonicMs() + pauseMs >= deadlineMs) throw mostInformative;
      if (pauseMs > 0) await timers.sleep(pauseMs, limits.signal);
    }
  }
}

/** A version mismatch explains why no leader is found, so the errors of the other masters must not replace it. */
function isMoreInformative(error: HoldfastError, earlier: HoldfastError): boolean {
  return error.kind !== "notLeader" && earlier.reason !== "VersionMismatch";
}

function isRetryable(error: unknown): error is HoldfastError {
  if (!isHoldfastError(error)) return false;
  // A `deadline` error means that a single attempt timed out. The retry loop checks the overall deadline.
  return error.kind === "deadline" || retryClassOf(error.kind) !== "never";
}
