import { HoldfastError, InFlightSet, isHoldfastError } from "@holdfast/base";
import type { Timer, Timers } from "@holdfast/runtime";

/**
 * How often to ask the other masters whether they are the leader. An election takes about half a second, so a longer
 * interval would delay callers.
 */
const roundMs = 100;
/** The number of rounds to wait before asking the other masters, because an election takes at least 300 ms. */
const roundsBeforeAsking = 3;

export interface OpenAttemptsOptions {
  readonly timers: Timers;
  readonly addresses: () => readonly string[];
  readonly isLeading: (address: string) => Promise<boolean>;
}

interface Attempt {
  readonly address: string;
  readonly firstRound: number;
  readonly reject: (error: unknown) => void;
}

/**
 * Detects a leader change while attempts are waiting for an unresponsive master, such as a master that has lost power.
 * The class asks each of the other masters whether it is the leader. If one says yes, the waiting attempts fail long
 * before their timeout. If the current leader is merely slow, the attempts continue.
 */
export class OpenAttempts {
  readonly #options: OpenAttemptsOptions;
  readonly #attempts = new InFlightSet<Attempt>();
  readonly #asked = new Set<string>();
  #round = 0;
  #timer: Timer | undefined;

  constructor(options: OpenAttemptsOptions) {
    this.#options = options;
  }

  /**
   * Waits for `answer`, but rejects early if another master turns out to be the leader. The error is `unavailable` and
   * names that leader. The call itself is not cancelled, so it may still take effect, just like a call that has timed
   * out.
   */
  wait<T>(address: string, answer: Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const attempt = { address, firstRound: this.#round, reject };
    const forget = (): void => this.#forget(attempt);
    this.#attempts.add(attempt);
    answer.then(resolve, reject);
    answer.then(forget, forget);
    this.#timer ??= this.#options.timers.every(roundMs, () => this.#nextRound());
    return promise;
  }

  #forget(attempt: Attempt): void {
    this.#attempts.delete(attempt);
    if (this.#attempts.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #nextRound(): void {
    this.#round++;
    const [oldest] = this.#attempts.values();
    if (oldest === undefined || this.#round - oldest.firstRound < roundsBeforeAsking) return;
    for (const address of this.#options.addresses())
      if (address !== oldest.address && !this.#asked.has(address)) void this.#ask(address);
  }

  async #ask(leaderAddress: string): Promise<void> {
    this.#asked.add(leaderAddress);
    const askedRound = this.#round;
    try {
      if (!(await this.#options.isLeading(leaderAddress))) return;
    } catch (error) {
      // A master that cannot be reached is asked again in the next round.
      if (isHoldfastError(error)) return;
      throw error;
    } finally {
      this.#asked.delete(leaderAddress);
    }
    const error = new HoldfastError("unavailable", "The previous leader is not responding.", { leaderAddress });
    for (const attempt of this.#attempts.values()) {
      // An attempt continues if it was sent to the new leader. It also continues if it began after `isLeading` was
      // called, because the leader may have changed again since then.
      if (attempt.address === leaderAddress || attempt.firstRound > askedRound) continue;
      this.#forget(attempt);
      attempt.reject(error);
    }
  }
}
