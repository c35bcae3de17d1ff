import { HoldfastError, InFlightSet, isHoldfastError } from "@holdfast/base";
import type { Timer, Timers } from "@holdfast/runtime";

/** An election takes about half a second, so longer pauses would noticeably delay the callers. */
const roundMs = 100;
/** Nobody else can lead sooner, so quicker answers cost no questions. */
const patientRounds = 3;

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
 * Ends attempts at a master that has fallen silent, as one without power does, long before their time limit. While an
 * attempt waits, the other masters are asked whether they lead. A master that is merely slow keeps its attempts.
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
   * Settles as `answer` does, or earlier with an `unavailable` error that names another leader. The call itself is not
   * cancelled then, so it may still take effect, like one that has timed out.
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
    if (oldest === undefined || this.#round - oldest.firstRound < patientRounds) return;
    for (const address of this.#options.addresses())
      if (address !== oldest.address && !this.#asked.has(address)) void this.#ask(address);
  }

  async #ask(leaderAddress: string): Promise<void> {
    this.#asked.add(leaderAddress);
    const askedRound = this.#round;
    try {
      if (!(await this.#options.isLeading(leaderAddress))) return;
    } catch (error) {
      if (isHoldfastError(error)) return;
      throw error;
    } finally {
      this.#asked.delete(leaderAddress);
    }
    const error = new HoldfastError("unavailable", "the master that led does not answer", { leaderAddress });
    for (const attempt of this.#attempts.values()) {
      // An answer that was long on its way says nothing about attempts that began meanwhile.
      if (attempt.address === leaderAddress || attempt.firstRound > askedRound) continue;
      this.#forget(attempt);
      attempt.reject(error);
    }
  }
}
