import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { GetMasterStatusRequestSchema, QueryService } from "@holdfast/proto/master/v1/master";
import type { Network } from "@holdfast/rpc";
import { RecurringWork, type Clock, type Timers } from "@holdfast/runtime";
import type { ClusterClock } from "./cluster-clock.ts";
import { agreedOffsetMs, clockWarning } from "./plan.ts";

export interface ClockComparisonOptions {
  readonly self: number;
  readonly peers: () => readonly { readonly id: number; readonly address: string }[];
  /** This machine's clock. */
  readonly machine: Clock;
  /** Receives the result. */
  readonly clusterClock: ClusterClock;
  readonly network: Network;
  readonly timers: Timers;
  readonly logger: Logger;
}

const comparisonIntervalMs = 1000;
/** Short until most masters have answered once, so that a new leader knows the time when it is elected. */
const firstIntervalMs = 100;
const answerTimeoutMs = 1000;

/**
 * Compares this machine's clock with those of the other masters from time to time. Followers do so too, because any of
 * them may become leader.
 */
export class ClockComparison {
  readonly #options: ClockComparisonOptions;
  readonly #comparisons: RecurringWork;
  /** By master id: how far its clock is ahead of the correct time. */
  #aheadMs: ReadonlyMap<number, number> = new Map();
  #comparedMs = Number.NEGATIVE_INFINITY;
  #warning = "";

  constructor(options: ClockComparisonOptions) {
    this.#options = options;
    this.#comparisons = new RecurringWork(options.timers, firstIntervalMs, async () => {
      const sinceMs = options.machine.monotonicMs() - this.#comparedMs;
      if (!options.clusterClock.isCompared || sinceMs >= comparisonIntervalMs) await this.#compare();
    });
  }

  start(): void {
    this.#comparisons.start();
  }

  /** Resolves when no comparison is running. */
  stop(): Promise<void> {
    return this.#comparisons.stop();
  }

  /**
   * How far a master's clock was ahead of the correct time at the last comparison. 0 if the difference is small or
   * unknown.
   */
  aheadMs(masterId: number): number {
    return this.#aheadMs.get(masterId) ?? 0;
  }

  async #compare(): Promise<void> {
    const { self, machine, clusterClock } = this.#options;
    const peers = this.#options.peers();
    this.#comparedMs = machine.monotonicMs();
    const offsets = await Promise.all(peers.map(async (peer) => ({ id: peer.id, offsetMs: await this.#ask(peer) })));
    const known = offsets.flatMap(({ id, offsetMs }) => (offsetMs === undefined ? [] : [{ id, offsetMs }]));
    const rightMs = agreedOffsetMs(
      known.map(({ offsetMs }) => offsetMs),
      peers.length + 1,
    );
    if (rightMs === undefined) {
      if (known.length > 0) this.#tell("the masters' clocks differ, and no majority says which is right");
      return;
    }
    clusterClock.set(rightMs);
    const all = [{ id: self, offsetMs: 0 }, ...known];
    this.#aheadMs = new Map(all.map(({ id, offsetMs }) => [id, Math.round(offsetMs - rightMs)]));
    this.#tell(clockWarning(-rightMs));
  }

  #tell(warning: string): void {
    if (warning !== "" && warning !== this.#warning)
      this.#options.logger.error("master.clock_wrong", { message: `Set this machine's clock right: ${warning}.` });
    this.#warning = warning;
  }

  /**
   * How far another master's clock is ahead of this machine's. Undefined if it does not answer or its version is too
   * old to do so.
   */
  async #ask({ address }: { readonly address: string }): Promise<number | undefined> {
    const { network, machine } = this.#options;
    const askedMs = machine.monotonicMs();
    try {
      const client = network.client(QueryService, address);
      const { clockMs } = await client.getMasterStatus(create(GetMasterStatusRequestSchema), {
        timeoutMs: answerTimeoutMs,
      });
      if (clockMs === 0n) return 0;
      // The other clock was read about halfway through the call.
      return Number(clockMs) + (machine.monotonicMs() - askedMs) / 2 - machine.wallMs();
    } catch (error) {
      if (isHoldfastError(error)) return undefined;
      throw error;
    }
  }
}
