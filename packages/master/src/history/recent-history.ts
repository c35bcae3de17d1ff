import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import {
  FleetQueryService,
  GetHistoryRequestSchema,
  type GetHistoryResponse,
  type HistorySample,
} from "@holdfast/proto/fleet/v1/fleet";
import type { Network } from "@holdfast/rpc";
import { RecurringWork, type Timers } from "@holdfast/runtime";
import type { Leadership } from "../observed/leadership.ts";

/** Interval between samples. */
export const historyIntervalMs = 5000;
/** Number of samples: half an hour. */
export const historySamplesMax = 360;
/** Number of samples of single nodes, counted from the newest: half an hour of 56 nodes, 100 s of a thousand. */
export const nodeSamplesMax = 20_000;
/** If the leader takes longer, the samples are fetched with the next one. */
const fetchTimeoutMs = 2000;

export interface RecentHistoryOptions {
  readonly timers: Timers;
  readonly network: Network;
  readonly leadership: Leadership;
  /** The current state of the cluster, as the leader sees it. */
  readonly sample: () => Promise<HistorySample>;
}

/**
 * The last half hour of samples, on every master (with many nodes, less of single nodes). The leader takes a sample
 * every five seconds; the other masters fetch them, so that a new leader can continue the history. Kept in memory only;
 * see docs/internals/adr.
 */
export class RecentHistory {
  readonly #options: RecentHistoryOptions;
  #samples: readonly HistorySample[] = [];
  readonly #turns: RecurringWork;

  constructor(options: RecentHistoryOptions) {
    this.#options = options;
    this.#turns = new RecurringWork(options.timers, historyIntervalMs, () => this.#turn());
  }

  start(): void {
    this.#turns.start();
  }

  /** Resolves when nothing is running. */
  stop(): Promise<void> {
    return this.#turns.stop();
  }

  /** Samples after a leader time, oldest first. */
  since(afterMs: number): readonly HistorySample[] {
    return this.#samples.filter((sample) => Number(sample.atMs) > afterMs);
  }

  /** Adds samples that are newer than the existing ones. */
  take(samples: readonly HistorySample[]): void {
    const lastMs = this.#samples.at(-1)?.atMs ?? -1n;
    const newer = samples.filter((sample) => sample.atMs > lastMs);
    if (newer.length > 0) this.#samples = withoutOldNodes([...this.#samples, ...newer].slice(-historySamplesMax));
  }

  async #turn(): Promise<void> {
    const { leadership, sample } = this.#options;
    try {
      this.take(leadership.isReady() ? [await sample()] : await this.#fetch());
    } catch (error) {
      // There is no leader, or it does not answer. The missing samples are fetched next time.
      if (!isHoldfastError(error)) throw error;
    }
  }

  async #fetch(): Promise<GetHistoryResponse["samples"]> {
    const { leadership, network } = this.#options;
    const address = leadership.leaderAddress();
    if (address === "") return [];
    const request = create(GetHistoryRequestSchema, { afterMs: this.#samples.at(-1)?.atMs ?? 0n });
    const answer = await network.client(FleetQueryService, address).getHistory(request, { timeoutMs: fetchTimeoutMs });
    return answer.samples;
  }
}

/** Limits the memory and the size of answers when there are many nodes. */
function withoutOldNodes(samples: readonly HistorySample[]): readonly HistorySample[] {
  let left = nodeSamplesMax;
  return samples
    .toReversed()
    .map((sample) => {
      left -= sample.nodes.length;
      return left >= 0 || sample.nodes.length === 0 ? sample : { ...sample, nodes: [] };
    })
    .toReversed();
}
