import { assert } from "@holdfast/base";

/** Consecutive entries in one record. */
export interface LogRun {
  readonly firstIndex: number;
  /** The index of the record's last valid entry. Any later entries in the record have been replaced. */
  readonly lastIndex: number;
  readonly segment: number;
  /** Start of the record in the segment. */
  readonly offset: number;
  /** Size of the record with header and padding. */
  readonly bytes: number;
}

/** Finds the record of an entry. The runs are in ascending order, with gaps only where entries are missing. */
export class LogMap {
  #runs: LogRun[] = [];

  /** The index of the last entry, or undefined if the log is empty. */
  get lastIndex(): number | undefined {
    return this.#runs.at(-1)?.lastIndex;
  }

  /** The index of the first entry, or undefined if the log is empty. */
  get firstIndex(): number | undefined {
    return this.#runs[0]?.firstIndex;
  }

  /** The oldest segment that contains a valid entry. Repaired entries are in a later segment than their neighbours. */
  get firstSegment(): number | undefined {
    return this.#runs.length === 0 ? undefined : this.#runs.reduce((min, run) => Math.min(min, run.segment), Infinity);
  }

  /** Adds a record's entries, replacing all existing entries at or after its first index. */
  append(run: LogRun): void {
    this.cutFrom(run.firstIndex);
    this.#runs.push(run);
  }

  /** Adds entries that were missing, without removing others. */
  fill(run: LogRun): void {
    const position = this.#runs.findIndex(({ firstIndex }) => firstIndex > run.lastIndex);
    this.#runs.splice(position === -1 ? this.#runs.length : position, 0, run);
  }

  /** Removes `index` and all later entries. */
  cutFrom(index: number): void {
    while ((this.#runs.at(-1)?.firstIndex ?? -1) >= index) this.#runs.pop();
    const last = this.#runs.at(-1);
    if (last !== undefined && last.lastIndex >= index)
      this.#runs[this.#runs.length - 1] = { ...last, lastIndex: index - 1 };
  }

  /** Removes all entries up to `index`. A record that also contains later entries stays. */
  cutThrough(index: number): void {
    let keep = 0;
    while ((this.#runs[keep]?.lastIndex ?? Infinity) <= index) keep++;
    if (keep > 0) this.#runs = this.#runs.slice(keep);
  }

  clear(): void {
    this.#runs = [];
  }

  /** The run that contains `index`. */
  find(index: number): LogRun | undefined {
    let low = 0;
    let high = this.#runs.length - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      const run = this.#runs[middle];
      assert(run !== undefined, "a binary search stays inside");
      if (run.lastIndex < index) low = middle + 1;
      else if (run.firstIndex > index) high = middle - 1;
      else return run;
    }
    return undefined;
  }
}
