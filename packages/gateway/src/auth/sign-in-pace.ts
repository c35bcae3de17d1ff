import { minuteMs, secondMs } from "@holdfast/base";
import type { Clock } from "@holdfast/runtime";
import { tooManySignIns } from "./password-hasher.ts";

export interface SignInPaceLimits {
  /** How many passwords can be checked at once after a quiet period. */
  readonly burstMax: number;
  readonly perSecond: number;
}

/** Half of the bucket is reserved for clients that took fewer tokens than this in the current period. */
const firstTriesMax = 3;
/** The same limit for all addresses of a network, because one party can own thousands of them. */
const networkFirstTriesMax = 30;
const periodMs = 10 * minuteMs;
const clientsMax = 10_000;

/**
 * Limits how many passwords are checked while files are transferred, as a token bucket. A check takes a core for tens of
 * milliseconds, and anybody can ask for one.
 */
export class SignInPace {
  readonly #limits: SignInPaceLimits;
  readonly #clock: Clock;
  readonly #isTransferring: () => boolean;
  /** When the bucket will be full again, on the monotonic clock. */
  #fullAtMs = 0;
  /** The number of tokens that each client and each network took in the current period. */
  #taken = { period: 0, counts: new Map<string, number>() };

  constructor(limits: SignInPaceLimits, clock: Clock, isTransferring: () => boolean) {
    this.#limits = limits;
    this.#clock = clock;
    this.#isTransferring = isTransferring;
  }

  /**
   * Takes a token and calls `admit`. If `admit` fails, the token is returned, so that rate-limited attackers use up
   * none. `client` is a `ClientId`, or any other name without slashes. Errors: tooBusy, and those of `admit`.
   */
  async take(client: string, admit: () => Promise<void>): Promise<void> {
    if (!this.#isTransferring()) return admit();
    const nowMs = this.#clock.monotonicMs();
    const period = Math.floor(nowMs / periodMs);
    if (period !== this.#taken.period || this.#taken.counts.size >= clientsMax)
      this.#taken = { period, counts: new Map() };
    const count = this.#taken.counts.get(client) ?? 0;
    // A `ClientId` is a path whose last part is the address, so its parent stands for the network.
    const network = `${client.replace(/\/[^/]*$/, "")}/*`;
    const networkCount = this.#taken.counts.get(network) ?? 0;
    const isFirstTry = count < firstTriesMax && networkCount < networkFirstTriesMax;
    const intervalMs = secondMs / this.#limits.perSecond;
    const usableMs = this.#limits.burstMax * intervalMs * (isFirstTry ? 1 : 0.5);
    if (this.#fullAtMs + intervalMs > nowMs + usableMs) throw tooManySignIns();
    this.#taken.counts.set(client, count + 1).set(network, networkCount + 1);
    this.#fullAtMs = Math.max(this.#fullAtMs, nowMs) + intervalMs;
    try {
      await admit();
    } catch (thrown) {
      this.#fullAtMs -= intervalMs;
      throw thrown;
    }
  }
}
