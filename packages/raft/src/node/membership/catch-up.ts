import type { LogIndex } from "../../core/types.ts";

/**
 * Decides whether a learner is fast enough to get a vote (dissertation §4.2.1). Entries are sent in rounds, and each
 * round covers the entries that were in the leader's log when the round began. If a round takes less than an election
 * timeout, the learner would not delay commits by more than that timeout.
 */
export class CatchUp {
  readonly #electionMs: number;
  #targetIndex: LogIndex;
  #startedMs: number;

  constructor(begin: { readonly electionMs: number; readonly lastIndex: LogIndex; readonly nowMs: number }) {
    this.#electionMs = begin.electionMs;
    this.#targetIndex = begin.lastIndex;
    this.#startedMs = begin.nowMs;
  }

  /** Compares the learner's position with the current round's target. Returns true when the learner may get a vote. */
  observe(now: { readonly matchIndex: LogIndex; readonly lastIndex: LogIndex; readonly nowMs: number }): boolean {
    if (now.matchIndex < this.#targetIndex) return false;
    if (now.nowMs - this.#startedMs <= this.#electionMs) return true;
    this.#targetIndex = now.lastIndex;
    this.#startedMs = now.nowMs;
    return false;
  }
}
