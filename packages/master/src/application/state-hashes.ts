/** Masters compare their state hashes at multiples of this index. */
const comparedIndexes = 64;
const hashesMax = 64;
/** Masters compare the digests of their stored rows at multiples of this index, which flushes delayed writes. */
const comparedDigestIndexes = 1024;
const digestsMax = 8;

/** The state hash at an index; see `nextStateHash`. */
export interface StateHashAt {
  readonly index: number;
  readonly stateHash: Uint8Array;
}

/**
 * Keeps the state hashes and the digests of the stored rows at the newest indexes that all masters compare. They are
 * kept in memory only, so the lists are empty after a restart.
 */
export class StateHashes {
  #hashes: StateHashAt[] = [];
  #digests: StateHashAt[] = [];
  readonly #readDigest: () => StateHashAt;

  /** `readDigest` returns the applied index, and the digest of the stored rows that all masters share. */
  constructor(readDigest: () => StateHashAt) {
    this.#readDigest = readDigest;
  }

  /**
   * Call it between two steps, when everything up to `appliedIndex` is applied and no application entry lies between
   * that and `nextIndex`.
   */
  note(folded: { readonly appliedIndex: number; readonly stateHash: Uint8Array }, nextIndex: number): void {
    const index = lastMultipleBefore(nextIndex, comparedIndexes);
    if (index === 0 || index < folded.appliedIndex || index <= (this.#hashes.at(-1)?.index ?? 0)) return;
    this.#hashes.push({ index, stateHash: folded.stateHash });
    if (this.#hashes.length > hashesMax) this.#hashes.shift();
  }

  /** Returns the state hashes in ascending order. */
  list(): readonly StateHashAt[] {
    return this.#hashes;
  }

  /** Whether a digest comparison falls at or after `appliedIndex` and before the next application entry. */
  isDigestDue(appliedIndex: number, nextIndex: number): boolean {
    return lastMultipleBefore(nextIndex, comparedDigestIndexes) >= Math.max(1, appliedIndex);
  }

  /** Call it when `isDigestDue`, and all changes before `nextIndex` are written. */
  noteDigest(nextIndex: number): void {
    const index = lastMultipleBefore(nextIndex, comparedDigestIndexes);
    this.#digests = [...this.#digests, { ...this.#readDigest(), index }].slice(-digestsMax);
  }

  /** Returns the digests in ascending order. The last one is the current digest, which idle masters have in common. */
  listDigests(): readonly StateHashAt[] {
    return [...this.#digests, this.#readDigest()];
  }

  /** Call it when the state was replaced. */
  forget(): void {
    this.#hashes = [];
    this.#digests = [];
  }
}

function lastMultipleBefore(index: number, step: number): number {
  return index - 1 - ((index - 1) % step);
}
