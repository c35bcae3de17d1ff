/** Masters compare their digests at log indexes that are multiples of this number. */
const comparedIndexes = 64;
const digestsMax = 64;

/** The digest of the rows that all masters share, at a log index. */
export interface DigestAt {
  readonly index: number;
  readonly digest: Uint8Array;
}

/** Keeps the most recent digests at which masters compare their tables. They are lost at a restart. */
export class RecentDigests {
  #digests: DigestAt[] = [];
  readonly #readDigest: () => DigestAt;
  readonly #isComparable: () => boolean;

  /** `readDigest` returns the current digest. Nothing is recorded or listed until `isComparable` returns true. */
  constructor(readDigest: () => DigestAt, isComparable = () => true) {
    this.#isComparable = isComparable;
    this.#readDigest = readDigest;
  }

  /**
   * Records the current digest if masters compare their tables at an index from `appliedIndex` to `nextIndex - 1`. No
   * batch may lie between the two indexes.
   */
  note(appliedIndex: number, nextIndex: number): void {
    const index = nextIndex - 1 - ((nextIndex - 1) % comparedIndexes);
    if (index < Math.max(1, appliedIndex) || !this.#isComparable()) return;
    this.#digests = [...this.#digests, { ...this.#readDigest(), index }].slice(-digestsMax);
  }

  /**
   * Returns the digests in ascending order of their indexes. The current digest comes last, so that masters can also
   * compare their tables while the log is not growing.
   */
  list(): readonly DigestAt[] {
    return this.#isComparable() ? [...this.#digests, this.#readDigest()] : [];
  }

  /** Discards the recorded digests. Call this when a snapshot has replaced the state. */
  forget(): void {
    this.#digests = [];
  }
}
