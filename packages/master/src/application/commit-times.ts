const keptCount = 100;

/** Records how long the last 100 log entries that this master proposed took to be committed and applied. */
export class CommitTimes {
  #term = 0;
  #durationsMs: number[] = [];
  #notedCount = 0;

  /** Records the duration of an entry that was proposed in `term`. A new term discards the earlier durations. */
  note(term: number, durationMs: number): void {
    if (term < this.#term) return;
    if (term > this.#term) {
      this.#term = term;
      this.#durationsMs = [];
      this.#notedCount = 0;
    }
    this.#durationsMs[this.#notedCount % keptCount] = durationMs;
    this.#notedCount += 1;
  }

  /** Returns the median and the longest duration, or undefined if no entry of `term` has been committed yet. */
  summary(term: number): { readonly medianMs: number; readonly worstMs: number } | undefined {
    const sorted = term === this.#term ? this.#durationsMs.toSorted((left, right) => left - right) : [];
    const medianMs = sorted[Math.floor((sorted.length - 1) / 2)];
    return medianMs === undefined ? undefined : { medianMs, worstMs: Math.max(...sorted) };
  }
}
