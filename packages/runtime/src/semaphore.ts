/** Limits how many tasks run at the same time; the others wait in order. Use `new Semaphore(1)` as a mutex. */
export class Semaphore {
  readonly #runningMax: number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(runningMax: number) {
    this.#runningMax = runningMax;
  }

  /**
   * Runs `work` as soon as a slot is free, and returns its result or rethrows its error. An error does not affect later
   * tasks.
   */
  async run<T>(work: () => Promise<T>): Promise<T> {
    const leave = await this.enter();
    try {
      return await work();
    } finally {
      leave();
    }
  }

  /** Waits for a free slot. The returned function releases it and must be called exactly once. */
  async enter(): Promise<() => void> {
    if (this.#running >= this.#runningMax) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#running++;
    return () => {
      const next = this.#waiting.shift();
      // Hand the slot directly to the next waiting task, so that a new call cannot overtake that task.
      if (next === undefined) this.#running--;
      else next();
    };
  }
}
