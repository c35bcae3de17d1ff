import { secondMs } from "@holdfast/base";

/** The read latency that a node has reported for the last few seconds. */
export interface ReaderSample {
  readonly nodeId: number;
  /** The 95th percentile of the time to a read's first byte, in 0.1 ms. The node reports 0 if there were no reads. */
  readonly readP95TenthMs: number;
  /** True if the node is currently the source or the target of a copy. */
  readonly isCopying: boolean;
}

/** The throttling state of one node. */
export interface ReaderState {
  /** The fraction of the allowed rate that copying may use on this node. */
  readonly share: number;
  /** The node's read latency while it was not copying, or 0 if no read has been measured in that state yet. */
  readonly restP95TenthMs: number;
}

/** The limits for throttling copies in favour of reads. */
export interface YieldLimits {
  /** Copying is throttled when a node's read latency exceeds this multiple of its latency without copying. */
  readonly slowdownMax: number;
  /**
   * Read latencies below this value, in units of 0.1 ms, never cause throttling, because a very short latency can
   * double by chance.
   */
  readonly bearableTenthMs: number;
  /**
   * The fraction of the allowed rate that copying always gets, however slow reads are. Copying must not stop, because a
   * chunk is at risk for as long as it has too few replicas.
   */
  readonly shareMin: number;
  /** How much a node's share of the allowed rate grows with each update in which its reads are fast enough. */
  readonly shareStep: number;
}

/** The throttling state of a node that has not reported any latency yet. */
export const restedReader: ReaderState = { share: 1, restP95TenthMs: 0 };

/** The weight of a new sample in the moving average of a node's read latency without copying. */
const restWeight = 0.2;

/**
 * Returns a node's next throttling state. Call this about once per report. While the node is copying, its share of the
 * allowed copy rate is halved if reads are too slow, and otherwise grows step by step. While the node is not copying,
 * its reports are used to measure its baseline read latency.
 */
export function nextReaderState(state: ReaderState, sample: ReaderSample, limits: YieldLimits): ReaderState {
  const { readP95TenthMs, isCopying } = sample;
  const { restP95TenthMs } = state;
  if (!isCopying) {
    const learned =
      restP95TenthMs === 0 ? readP95TenthMs : restP95TenthMs + restWeight * (readP95TenthMs - restP95TenthMs);
    return { share: 1, restP95TenthMs: readP95TenthMs === 0 ? restP95TenthMs : learned };
  }
  const tooLongTenthMs = Math.max(limits.bearableTenthMs, limits.slowdownMax * restP95TenthMs);
  const share =
    readP95TenthMs > tooLongTenthMs
      ? Math.max(limits.shareMin, state.share / 2)
      : Math.min(1, state.share + limits.shareStep);
  return { share, restP95TenthMs };
}

/**
 * Throttles copying on each node according to the node's read latency. The leader creates a new instance at the start
 * of every term.
 */
export class ReaderPace {
  readonly #limits: YieldLimits;
  #states: ReadonlyMap<number, ReaderState> = new Map();
  #updatedAtMs = Number.NEGATIVE_INFINITY;

  constructor(limits: YieldLimits) {
    this.#limits = limits;
  }

  /** Applies the current samples. Calls within a second of the last update are ignored. */
  update(samples: readonly ReaderSample[], nowMs: number): void {
    if (nowMs - this.#updatedAtMs < secondMs) return;
    this.#updatedAtMs = nowMs;
    this.#states = new Map(
      samples.map((sample) => [
        sample.nodeId,
        nextReaderState(this.#states.get(sample.nodeId) ?? restedReader, sample, this.#limits),
      ]),
    );
  }

  /** Returns the fraction of the allowed rate for a copy between these nodes, which is the lowest of their shares. */
  shareOf(nodeIds: readonly number[]): number {
    return Math.min(1, ...nodeIds.map((nodeId) => this.#states.get(nodeId)?.share ?? 1));
  }
}
