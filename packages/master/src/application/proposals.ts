import { equalBytes } from "@holdfast/base";
import type { EventBatch } from "@holdfast/domain/kernel";
import type { Row } from "@holdfast/domain/store";
import type { CommittedEntry } from "@holdfast/raft";

/** An entry in flight, with the changes that its events cause if it gets the predicted log index. */
export interface Proposal {
  readonly index: number;
  readonly data: Uint8Array;
  readonly batch: EventBatch;
  readonly changes: readonly Row[];
  /** Hides the changes from later decisions. */
  readonly withdraw: () => void;
}

/** The leader's entries in flight, oldest first. They are kept so that the leader applies their events only once. */
export class Proposals {
  readonly #queue: Proposal[] = [];
  /** Each proposal builds on the earlier ones, so one wrong prediction affects all of them until the queue is empty. */
  #isMispredicted = false;

  /** Predicts the index of the next proposal. It is wrong if Raft adds an entry of its own first. */
  nextIndex(lastLogIndex: number): number {
    return Math.max(lastLogIndex, this.#queue.at(-1)?.index ?? 0) + 1;
  }

  add(proposal: Proposal): void {
    if (this.#queue.length === 0) this.#isMispredicted = false;
    this.#queue.push(proposal);
  }

  /** Returns the proposal of the next entry to apply, unless its changes must be computed again. */
  find(entry: CommittedEntry): Proposal | undefined {
    const proposal = this.#proposalOf(entry);
    return proposal?.index === entry.index && !this.#isMispredicted ? proposal : undefined;
  }

  /** Call this for every applied entry. `isReused` says whether the changes of its proposal were applied. */
  settle(entry: CommittedEntry, isReused: boolean): void {
    this.#isMispredicted ||= !isReused;
    if (this.#proposalOf(entry) !== undefined) this.#queue.shift()?.withdraw();
  }

  /** Withdraws all proposals. Any that are still committed are applied from the log. */
  clear(): void {
    for (const { withdraw } of this.#queue.splice(0)) withdraw();
  }

  #proposalOf({ data }: CommittedEntry): Proposal | undefined {
    const [oldest] = this.#queue;
    return oldest !== undefined && (oldest.data === data || equalBytes(oldest.data, data)) ? oldest : undefined;
  }
}
