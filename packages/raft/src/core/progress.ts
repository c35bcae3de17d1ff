import { Inflights } from "./inflights.ts";
import type { LogIndex } from "./types.ts";

/**
 * Determines how entries are sent to a follower. In `probe`, the leader sends one append at a time until it finds where
 * the logs match. In `replicate`, it sends appends without waiting for acknowledgements. In `snapshot`, it sends no
 * appends, because a snapshot is being transferred.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

export interface ProgressLimits {
  readonly inflightAppendsMax: number;
  readonly inflightBytesMax: number;
}

/** The leader's knowledge of a member's log (dissertation §3.5 nextIndex and matchIndex, §10.2.2 pipelining). */
export class Progress {
  state: ProgressState = "probe";
  /** The logs agree up to this index. */
  match = 0 as LogIndex;
  /** Index of the next entry to send. */
  next: LogIndex;
  /** Highest commit index that was sent. */
  sentCommit = 0 as LogIndex;
  /** Index of the snapshot being sent; 0 = none. */
  pendingSnapshot = 0 as LogIndex;
  /** The member has answered since the last quorum check. */
  isActive = false;
  /** No append may be sent until the next response. */
  isPausedForAnswer = false;
  /** The reference of the pending log store fetch for this member, or 0 if there is none. */
  fetchRef = 0;
  /** Highest heartbeat round that the member has answered. */
  ackedRound = 0;
  isLearner: boolean;
  readonly #limits: ProgressLimits;
  #inflights: Inflights;

  constructor(start: { readonly next: LogIndex; readonly isLearner: boolean; readonly limits: ProgressLimits }) {
    this.next = start.next;
    this.isLearner = start.isLearner;
    this.#limits = start.limits;
    this.#inflights = new Inflights({
      countMax: start.limits.inflightAppendsMax,
      bytesMax: start.limits.inflightBytesMax,
    });
  }

  get inflights(): Inflights {
    return this.#inflights;
  }

  /** Whether appends must not be sent now. */
  get isPaused(): boolean {
    return this.state === "snapshot" || this.isPausedForAnswer || this.fetchRef !== 0;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.isPausedForAnswer = false;
    this.pendingSnapshot = 0 as LogIndex;
    this.fetchRef = 0;
    this.#inflights.reset();
  }

  /**
   * Starts probing for the point where the logs match. Probing starts after the pending snapshot if there is one, and
   * otherwise after `match`.
   */
  becomeProbe(): void {
    const pendingSnapshot = this.pendingSnapshot;
    this.#enter("probe");
    this.next = (Math.max(this.match, pendingSnapshot) + 1) as LogIndex;
    this.#capSentCommit();
  }

  becomeReplicate(): void {
    this.#enter("replicate");
    this.next = (this.match + 1) as LogIndex;
  }

  becomeSnapshot(index: LogIndex): void {
    this.#enter("snapshot");
    this.pendingSnapshot = index;
    this.next = (index + 1) as LogIndex;
    this.sentCommit = index;
  }

  /** Records an append with this number of entries and payload bytes. */
  sentEntries(sent: { readonly count: number; readonly bytes: number }): void {
    if (this.state === "replicate") {
      if (sent.count > 0) {
        this.next = (this.next + sent.count) as LogIndex;
        this.#inflights.add({ lastIndex: this.next - 1, bytes: sent.bytes });
      }
      this.isPausedForAnswer = this.#inflights.isFull;
    } else if (sent.count > 0) {
      this.isPausedForAnswer = true;
    }
  }

  /** Whether the member could commit further entries if it knew this commit index. */
  canUseCommit(index: LogIndex): boolean {
    return index > this.sentCommit && this.sentCommit < this.next - 1;
  }

  /** The member has acknowledged `index`. Returns false if that was already known. */
  acknowledge(index: LogIndex): boolean {
    if (index <= this.match) return false;
    this.match = index;
    if (this.next <= index) this.next = (index + 1) as LogIndex;
    this.isPausedForAnswer = false;
    return true;
  }

  /**
   * Moves `next` back after the member rejected the append that follows `rejected`. `hint` is the member's suggestion
   * for where to continue. Returns false if the response is outdated.
   */
  stepBack(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.match) return false;
      this.next = (this.match + 1) as LogIndex;
    } else {
      if (this.next - 1 !== rejected) return false;
      this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1) as LogIndex;
      this.isPausedForAnswer = false;
    }
    this.#capSentCommit();
    return true;
  }

  /** The member has lost its entries after `index`. */
  forgetAfter(index: LogIndex): void {
    this.match = Math.min(this.match, index) as LogIndex;
    this.#enter("probe");
    this.next = (index + 1) as LogIndex;
    this.#capSentCommit();
  }

  #capSentCommit(): void {
    this.sentCommit = Math.min(this.sentCommit, this.next - 1) as LogIndex;
  }

  clone(): Progress {
    const copy = new Progress({ next: this.next, isLearner: this.isLearner, limits: this.#limits });
    copy.state = this.state;
    copy.match = this.match;
    copy.sentCommit = this.sentCommit;
    copy.pendingSnapshot = this.pendingSnapshot;
    copy.isActive = this.isActive;
    copy.isPausedForAnswer = this.isPausedForAnswer;
    copy.fetchRef = this.fetchRef;
    copy.ackedRound = this.ackedRound;
    copy.#inflights = this.#inflights.clone();
    return copy;
  }
}
