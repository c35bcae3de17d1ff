import { create } from "@bufbuild/protobuf";
import { ignoreHoldfastError, minuteMs } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { GetMasterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import type { Master } from "@holdfast/proto/model/v1/model";
import type { Network } from "@holdfast/rpc";
import { alignedInterval, OnDemandWork, type Clock, type RestState, type Timer, type Timers } from "@holdfast/runtime";
import { jumpMsMin, type ClusterClock } from "./cluster-clock.ts";
import { agreedOffsetMs, clockWarning } from "./plan.ts";

interface Peer {
  readonly id: number;
  readonly address: string;
}

export interface ClockComparisonOptions {
  readonly self: number;
  /** Returns the other masters whose clocks take part in the comparison. */
  readonly peers: () => readonly Peer[];
  /** This machine's clock. */
  readonly machine: Clock;
  /** The clock that is corrected after each comparison. */
  readonly clusterClock: ClusterClock;
  readonly network: Network;
  readonly timers: Timers;
  readonly rest: RestState;
  readonly logger: Logger;
}

/** The status and the clock reading that another master reported. */
interface Answer {
  readonly id: number;
  readonly master: Master | undefined;
  /**
   * How far the other master's clock is ahead of this machine's monotonic clock. The wall clock is not a suitable
   * reference, because it may be adjusted while answers are outstanding.
   */
  readonly baseMs: number;
}

/**
 * The interval between comparisons while a majority of the masters agrees with this machine's clock. A long interval is
 * safe, because clocks drift slowly and a sudden jump triggers an extra comparison.
 */
const agreedIntervalMs = 30_000;
const restingIntervalMs = 5 * minuteMs;
const disagreedIntervalMs = 1000;
/**
 * The interval between comparisons until a majority of the masters has answered for the first time. It is short so that
 * the first leader already knows the correct time.
 */
const firstIntervalMs = 100;
/** The operating system does not announce that its clock was set, so the clock is polled. */
const jumpCheckMs = 1000;
const answerTimeoutMs = 1000;

/**
 * Compares this machine's clock with the other masters' clocks. A comparison runs periodically, after the clock is
 * adjusted, and whenever the masters are asked for their status. Followers compare their clocks too, because any
 * follower may become the leader.
 */
export class ClockComparison {
  readonly #options: ClockComparisonOptions;
  readonly #comparisons: OnDemandWork;
  #jumpCheck: Timer | undefined;
  /** How far each master's clock is ahead of the correct time, by master id. */
  #aheadMs: ReadonlyMap<number, number> = new Map();
  /** Whether a majority of the masters agreed with this machine's clock in the last comparison. */
  #isAgreed = false;
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  #warning: string | undefined;

  constructor(options: ClockComparisonOptions) {
    this.#options = options;
    const { timers, rest, machine, clusterClock, peers } = options;
    const dueInMs = (): number => {
      if (!clusterClock.isCompared) return 0;
      const agreedMs = rest.isResting ? restingIntervalMs : agreedIntervalMs;
      return this.#comparedAtMs + (this.#isAgreed ? agreedMs : disagreedIntervalMs) - machine.monotonicMs();
    };
    this.#comparisons = new OnDemandWork({ timers, clock: machine, intervalMs: firstIntervalMs }, async () => {
      if (dueInMs() <= 0) await this.askMasters(peers(), answerTimeoutMs);
      return dueInMs();
    });
    rest.onWake(() => this.#comparisons.wake());
  }

  start(): void {
    const { timers, rest, machine, clusterClock } = this.#options;
    this.#comparisons.start(firstIntervalMs);
    this.#jumpCheck = alignedInterval({ timers, rest, clock: machine }, jumpCheckMs, () => {
      if (!this.#isAgreed || Math.abs(machine.wallMs() - clusterClock.wallMs()) < jumpMsMin) return;
      this.#comparedAtMs = Number.NEGATIVE_INFINITY;
      this.#comparisons.wake();
    });
  }

  /** Stops the periodic comparisons, and resolves when the current one has finished. */
  stop(): Promise<void> {
    this.#jumpCheck?.cancel();
    return this.#comparisons.stop();
  }

  /** Returns how far a master's clock was ahead of the correct time at the last comparison, or 0 if that is unknown. */
  aheadMs(masterId: number): number {
    return this.#aheadMs.get(masterId) ?? 0;
  }

  /**
   * Asks all other masters for their status, and compares the clocks. Returns the statuses that were received, keyed by
   * master id.
   */
  async askMasters(asked: readonly Peer[], timeoutMs: number): Promise<ReadonlyMap<number, Master | undefined>> {
    const askedAtMs = this.#options.machine.monotonicMs();
    const answers = (await Promise.all(asked.map((peer) => this.#ask(peer, timeoutMs)))).flatMap((one) => one ?? []);
    this.#comparedAtMs = askedAtMs;
    this.#isAgreed = this.#applyAnswers(answers) === 0;
    if (!this.#isAgreed) this.#comparisons.wake();
    return new Map(answers.map(({ id, master }) => [id, master]));
  }

  /**
   * Corrects the cluster clock. Returns how far the correct time is ahead of this machine's clock, or undefined if no
   * majority agrees on the time.
   */
  #applyAnswers(answers: readonly Answer[]): number | undefined {
    const { self, machine, clusterClock } = this.#options;
    const peers = this.#options.peers();
    const ownBaseMs = machine.wallMs() - machine.monotonicMs();
    const known = answers
      .filter(({ id }) => peers.some((peer) => peer.id === id))
      .map(({ id, baseMs }) => ({ id, offsetMs: baseMs - ownBaseMs }));
    const correctionMs = agreedOffsetMs(
      known.map(({ offsetMs }) => offsetMs),
      peers.length + 1,
    );
    if (correctionMs === undefined) {
      if (known.length > 0) this.#logIfChanged("the masters' clocks differ, and no majority agrees on the time");
      return undefined;
    }
    clusterClock.set(correctionMs);
    const all = [{ id: self, offsetMs: 0 }, ...known];
    this.#aheadMs = new Map(all.map(({ id, offsetMs }) => [id, Math.round(offsetMs - correctionMs)]));
    this.#logIfChanged(clockWarning(-correctionMs));
    return correctionMs;
  }

  #logIfChanged(warning: string | undefined): void {
    if (warning !== undefined && warning !== this.#warning)
      this.#options.logger.error("master.clock_wrong", { message: `Correct this machine's clock: ${warning}.` });
    this.#warning = warning;
  }

  /** Returns undefined if the master does not answer. */
  async #ask({ id, address }: Peer, timeoutMs: number): Promise<Answer | undefined> {
    const { network, machine } = this.#options;
    const askedMs = machine.monotonicMs();
    try {
      const client = network.client(QueryService, address);
      const { master, clockMs } = await client.getMasterStatus(create(GetMasterStatusRequestSchema), { timeoutMs });
      // The other clock was read about halfway through the call.
      const baseMs = Number(clockMs) - (askedMs + machine.monotonicMs()) / 2;
      return { id, master, baseMs };
    } catch (error) {
      return ignoreHoldfastError(error);
    }
  }
}
