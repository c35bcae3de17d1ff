/** State of a master at one moment. */
export interface MasterView {
  readonly name: string;
  readonly isLeader: boolean;
  readonly term: number;
  /** The id of the current term's leader as seen by this master, or undefined if the master knows of no leader. */
  readonly leaderId: number | undefined;
  readonly appliedIndex: number;
  /** A hash, in hex, of all (index, key changes) pairs up to the applied index. */
  readonly digest: string;
  readonly commitIndex: number;
  /** False while a master that has lost its log is rejoining. Its old state is ignored. */
  readonly isMember: boolean;
  /** The number of times that the process has started. A master's indexes may decrease only across a restart. */
  readonly startCount: number;
}

/**
 * Checks that all masters agree on a single leader per term, that their states are identical at the same index, and
 * that indexes never decrease while a process is running. See the Raft dissertation §3.2, figure 3.2 (election safety
 * and state machine safety).
 */
export class RaftChecker {
  readonly violations: string[] = [];
  readonly #leaderByTerm = new Map<number, string>();
  readonly #leaderIdByTerm = new Map<number, number>();
  readonly #hashByIndex = new Map<number, { readonly hash: string; readonly name: string }>();
  readonly #last = new Map<string, MasterView>();

  /** Call it regularly for every running master. */
  observe(view: MasterView): void {
    if (view.isLeader) this.leads(view.name, view.term);
    this.#checkFollowed(view);
    if (view.appliedIndex > 0) this.#checkHash(view);
    this.#checkCursors(view);
    this.#last.set(view.name, view);
  }

  /** Forgets what it has seen, because a restored cluster uses terms and indexes again. */
  reset(): void {
    for (const seen of [this.#leaderByTerm, this.#leaderIdByTerm, this.#hashByIndex, this.#last]) seen.clear();
  }

  /** Records the leader of a term. */
  leads(name: string, term: number): void {
    const known = this.#leaderByTerm.get(term);
    if (known === undefined) this.#leaderByTerm.set(term, name);
    else if (known !== name) this.violations.push(`term ${term} has two leaders: ${known} and ${name}`);
  }

  /** Number of terms with a leader. */
  get termCount(): number {
    return this.#leaderByTerm.size;
  }

  #checkFollowed({ name, term, leaderId }: MasterView): void {
    if (leaderId === undefined) return;
    const known = this.#leaderIdByTerm.get(term);
    if (known === undefined) this.#leaderIdByTerm.set(term, leaderId);
    else if (known !== leaderId)
      this.violations.push(`${name} follows ${leaderId} in term ${term}, which ${known} leads`);
  }

  #checkHash(view: MasterView): void {
    const known = this.#hashByIndex.get(view.appliedIndex);
    if (known === undefined) this.#hashByIndex.set(view.appliedIndex, { hash: view.digest, name: view.name });
    else if (known.hash !== view.digest) {
      this.violations.push(`at index ${view.appliedIndex} ${view.name} has another state than ${known.name}`);
    }
  }

  #checkCursors(view: MasterView): void {
    const before = this.#last.get(view.name);
    if (before === undefined || before.startCount !== view.startCount) return;
    if (!before.isMember || !view.isMember) return;
    for (const cursor of ["term", "appliedIndex", "commitIndex"] as const) {
      if (view[cursor] < before[cursor])
        this.violations.push(`${cursor} of ${view.name} fell from ${before[cursor]} to ${view[cursor]}`);
    }
    if (view.appliedIndex > view.commitIndex)
      this.violations.push(`${view.name} applied ${view.appliedIndex} beyond its commit index ${view.commitIndex}`);
  }
}
