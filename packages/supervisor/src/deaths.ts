const restartDelayMs = 1_000;
const restartDelayMaxMs = 10_000;
/** A process that ran for longer than this is restarted without a longer delay. */
const healthyAfterMs = 10_000;
const failing = { deathsMin: 5, withinMs: 600_000 };

/** The recent deaths of one process. */
export class Deaths {
  #atMs: readonly number[] = [];
  #quickCount = 0;
  #description = "";

  /** Returns the time to wait before the restart: 1 s, and more for a process that keeps dying at once. */
  note(description: string, livedMs: number): number {
    this.#atMs = [...this.#recent(), performance.now()];
    this.#description = description;
    this.#quickCount = livedMs > healthyAfterMs ? 0 : this.#quickCount + 1;
    return Math.min(restartDelayMaxMs, restartDelayMs * Math.max(1, this.#quickCount - 3));
  }

  /** How it ended last; empty if it has not ended recently. */
  get last(): string {
    return this.#recent().length === 0 ? "" : this.#description;
  }

  /** A sentence if the process dies again and again; otherwise empty. */
  get trouble(): string {
    const { length } = this.#recent();
    return length < failing.deathsMin ? "" : `It ended ${length} times in ten minutes (${this.#description}).`;
  }

  #recent(): readonly number[] {
    return this.#atMs.filter((atMs) => performance.now() - atMs < failing.withinMs);
  }
}
