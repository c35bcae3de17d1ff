import { minuteMs, secondMs } from "@holdfast/base";
import type { Clock } from "@holdfast/runtime";
import { tooManySignIns } from "../secrets/password-hasher.ts";

export interface SignInPaceLimits {
  /** The number of passwords that can be checked in quick succession when the token bucket is full. */
  readonly burstMax: number;
  readonly perSecond: number;
}

/**
 * A client that has used up its first tries may empty only this fraction of the token bucket. The remaining tokens are
 * reserved for other clients.
 */
const repeatedTriesShare = 0.5;
/** The number of attempts per period for which a client may use any token in the bucket. */
const firstTriesMax = 3;
/**
 * The number of attempts per period for which the clients of one network together may use any token in the bucket.
 * Networks have a limit too, because an attacker can own thousands of IP addresses.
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
    // A `ClientId` is a path that ends with the IP address, so the rest of the path identifies the network.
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
