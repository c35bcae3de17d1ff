import { minuteMs, secondMs } from "@holdfast/base";
import type { Clock } from "@holdfast/runtime";
import { tooManySignIns } from "./password-hasher.ts";

export interface SignInPaceLimits {
  /** How many passwords can be checked at once after a quiet period. */
  readonly burstMax: number;
  readonly perSecond: number;
}

/** Once a client has made `firstTriesMax` attempts in a period, it may use only this fraction of the token bucket. */
const repeatedTriesShare = 0.5;
/** In each period, a client may draw on the whole bucket for this many attempts. */
const firstTriesMax = 3;
/**
 * In each period, a network may draw on the whole bucket for this many attempts. Networks are limited too, because an
 * attacker can own thousands of addresses.
 */
const networkFirstTriesMax = 30;
const periodMs = 10 * minuteMs;
const clientsMax = 10_000;

/**
 * A token bucket that limits the rate of password checks while files are being transferred. Each check occupies a core
 * for tens of milliseconds, and anybody can trigger one.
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
   * Takes a token from the bucket and calls `admit`. If `admit` fails, the token is put back, so that attackers who are
   * already rate-limited cannot empty the bucket. `client` is a `ClientId`, or any other name without slashes. Can
   * throw `tooBusy`, and passes on errors from `admit`.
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
    // The bucket is measured in time. Taking a token adds one interval to the time at which the bucket will be full
    // again.
    const usableMs = this.#limits.burstMax * intervalMs * (isFirstTry ? 1 : repeatedTriesShare);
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
