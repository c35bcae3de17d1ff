/** Masters compare their state hashes at log indexes that are multiples of this number. */
const comparedIndexes = 64;
const hashesMax = 64;
/**
 * Masters compare the digests of their stored rows at log indexes that are multiples of this number. Recording a digest
 * requires the delayed writes to be flushed.
 */
const comparedDigestIndexes = 1024;
const digestsMax = 8;

/** The state hash at a log index. See `nextStateHash`. */
export interface StateHashAt {
  readonly index: number;
  readonly stateHash: Uint8Array;
}

/**
 * Keeps the most recent state hashes and table digests, at the log indexes at which masters compare them. They are kept
 * only in memory, so the lists are empty after a restart.
 */
export class StateHashes {
  #hashes: StateHashAt[] = [];
  #digests: StateHashAt[] = [];
  readonly #readDigest: () => StateHashAt;
  readonly #isComparable: () => boolean;

  /**
   * `readDigest` returns the applied index, and the digest of the stored rows that all masters share. Nothing is
   * recorded or listed until `isComparable` returns true.
   */
  constructor(readDigest: () => StateHashAt, isComparable = () => true) {
    this.#isComparable = isComparable;
    this.#readDigest = readDigest;
  }

  /**
   * Records the state hash if masters compare their hashes at an index from `appliedIndex` to `nextIndex - 1`. All
   * entries up to `appliedIndex` must have been applied, and no batch may lie between the two indexes.
   */
  note(folded: { readonly appliedIndex: number; readonly stateHash: Uint8Array }, nextIndex: number): void {
    const index = lastMultipleBefore(nextIndex, comparedIndexes);
    if (index === 0 || index < folded.appliedIndex || index <= (this.#hashes.at(-1)?.index ?? 0)) return;
    if (this.#isComparable()) this.#hashes.push({ index, stateHash: folded.stateHash });
    if (this.#hashes.length > hashesMax) this.#hashes.shift();
  }

  /** Returns the state hashes in ascending order. */
  list(): readonly StateHashAt[] {
    return this.#hashes;
  }

  /** Whether masters compare their digests at an index from `appliedIndex` to `nextIndex - 1`. */
  isDigestDue(appliedIndex: number, nextIndex: number): boolean {
    return lastMultipleBefore(nextIndex, comparedDigestIndexes) >= Math.max(1, appliedIndex) && this.#isComparable();
  }

  /**
   * Records the current digest. Call this when `isDigestDue` returns true and all changes before `nextIndex` have been
   * written.
   */
  noteDigest(nextIndex: number): void {
    const index = lastMultipleBefore(nextIndex, comparedDigestIndexes);
    this.#digests = [...this.#digests, { ...this.#readDigest(), index }].slice(-digestsMax);
  }

  /**
   * Returns the digests in ascending order of their indexes. The current digest comes last, so that masters can also
   * compare their tables while the log is not growing.
   */
  listDigests(): readonly StateHashAt[] {
    return this.#isComparable() ? [...this.#digests, this.#readDigest()] : [];
  }

  /** Discards the recorded hashes and digests. Call this when a snapshot has replaced the state. */
  forget(): void {
    this.#hashes = [];
    this.#digests = [];
  }
}

function lastMultipleBefore(index: number, step: number): number {
  return index - 1 - ((index - 1) % step);
}
