import type { LogIndex } from "../../core/types.ts";

/** A follower may always acknowledge an entry this much later than a majority did. */
const toleratedLagMs = 5;
/** A follower counts as slow when its excess lag adds up to more than this. */
const debtMsMax = 100;
/** How long a slow follower must keep up before it gets a lease again. */
const probationMsMin = 1000;
const probationMsMax = 60_000;
/** The probation returns to its minimum when a follower has not delayed writes for this long. */
const relapseWindowMs = 300_000;

/** The leader's knowledge of the log and of one follower at one moment. */
export interface PaceSample {
  readonly nowMs: number;
  readonly lastIndex: LogIndex;
  /** The last entry that a majority has stored. */
  readonly quorumIndex: number;
  /** The last entry that the follower has stored. */
  readonly matchIndex: LogIndex;
  readonly isHolder: boolean;
}

/**
 * Decides whether a follower keeps up well enough to hold a lease, because every write waits for every holder.
 *
 * The leader times one entry after another, whether or not the follower holds a lease. The follower may lag behind the
 * majority by as long as the majority itself needed. Any further lag adds to a debt, and faster acknowledgements pay
 * the debt off. A follower with too much debt is put on probation, which restarts whenever the follower is late again.
 * The probation doubles each time the follower has delayed writes, so an unreliable follower does so ever more rarely.
 */
export class Pace {
  /** The entry that is being timed, with the times at which it was appended and at which a majority had it. */
  #timed: { readonly index: LogIndex; readonly startMs: number; quorumMs?: number } | undefined;
  #debtMs = 0;
  #probationMs = probationMsMin;
  #probationEndMs = -Infinity;
  #delayedWritesAtMs = -Infinity;

  /** Whether the follower may hold a lease now. */
  keepsUp(nowMs: number): boolean {
    return nowMs >= this.#probationEndMs;
  }

  /** Call this after every turn of the leader. */
  observe(sample: PaceSample): void {
    const { nowMs, lastIndex, quorumIndex, matchIndex } = sample;
    const timed = this.#timed;
    if (timed !== undefined) {
      if (quorumIndex >= timed.index) timed.quorumMs ??= nowMs;
      const { startMs, quorumMs = nowMs } = timed;
      const debtMs = this.#debtMs + (nowMs - quorumMs) - Math.max(toleratedLagMs, quorumMs - startMs);
      if (debtMs > debtMsMax) this.#beginProbation(sample);
      if (matchIndex < timed.index) return;
      this.#debtMs = Math.min(Math.max(debtMs, 0), debtMsMax);
    }
    this.#timed = matchIndex < lastIndex ? { index: lastIndex, startMs: nowMs } : undefined;
  }

  #beginProbation({ nowMs, isHolder }: PaceSample): void {
    const isRelapse = nowMs - this.#delayedWritesAtMs < relapseWindowMs;
    if (!isRelapse) this.#probationMs = probationMsMin;
    if (isHolder && this.keepsUp(nowMs)) {
      if (isRelapse) this.#probationMs = Math.min(2 * this.#probationMs, probationMsMax);
      this.#delayedWritesAtMs = nowMs;
    }
    this.#probationEndMs = nowMs + this.#probationMs;
  }
}
