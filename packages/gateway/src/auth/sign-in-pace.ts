import type { Clock } from "@holdfast/runtime";
import { tooManySignIns } from "./password-hasher.ts";

export interface SignInPaceLimits {
  /** Passwords that are checked without delay after a quiet time. */
  readonly burstMax: number;
  readonly perSecond: number;
}

/** Half of the bucket is kept for clients that took fewer tokens than this in the present period. */
const firstTriesMax = 3;
const periodMs = 600_000;

/**
 * Limits how many passwords are checked while files are transferred, as a token bucket. One check costs as much processor
 * time as storing 2 MB, and anybody can ask for one.
 */
export class SignInPace {
  readonly #limits: SignInPaceLimits;
  readonly #clock: Clock;
  readonly #isTransferring: () => boolean;
  /** When the bucket will be full again, on the monotonic clock. */
  #fullAtMs = 0;
  /** Tokens by client in the present period. The rate limits its size. */
  #taken = { period: 0, counts: new Map<string, number>() };

  constructor(limits: SignInPaceLimits, clock: Clock, isTransferring: () => boolean) {
    this.#limits = limits;
    this.#clock = clock;
    this.#isTransferring = isTransferring;
  }

  /**
   * Takes a token after `admit` has succeeded, so that guessers who have to wait use up none. Without a token `admit` is
   * not called. Errors: tooBusy, and those of `admit`.
   */
  async take(client: string, admit: () => Promise<void>): Promise<void> {
    if (!this.#isTransferring()) return admit();
    const intervalMs = 1000 / this.#limits.perSecond;
    const bucketMs = this.#limits.burstMax * intervalMs;
    const period = Math.floor(this.#clock.monotonicMs() / periodMs);
    if (period !== this.#taken.period) this.#taken = { period, counts: new Map() };
    const { counts } = this.#taken;
    const usableMs = (counts.get(client) ?? 0) < firstTriesMax ? bucketMs : bucketMs / 2;
    if (this.#fullAtMs + intervalMs > this.#clock.monotonicMs() + usableMs) throw tooManySignIns();
    await admit();
    counts.set(client, (counts.get(client) ?? 0) + 1);
    // Requests that arrive together all find the last token. Their debt is limited to one more bucket.
    const nowMs = this.#clock.monotonicMs();
    this.#fullAtMs = Math.min(Math.max(this.#fullAtMs, nowMs) + intervalMs, nowMs + 2 * bucketMs);
  }
}
