/**
 * Limits how many tasks run at the same time; the others wait in order. Use `new Semaphore(1)` as a mutex. A task can
 * take several slots, but no more than the semaphore has.
 */
export class Semaphore {
  readonly #waiting: { readonly slotCount: number; readonly resolve: () => void }[] = [];
  #freeCount: number;

  constructor(slotCount: number) {
    this.#freeCount = slotCount;
  }

  /**
   * Runs `work` as soon as its slots are free, and returns its result or rethrows its error. An error does not affect
   * later tasks.
   */
  async run<T>(work: () => Promise<T>, slotCount = 1): Promise<T> {
    const leave = await this.enter(slotCount);
    try {
      return await work();
    } finally {
      leave();
    }
  }

  /** Waits for free slots. The returned function releases them and must be called exactly once. */
  async enter(slotCount = 1): Promise<() => void> {
    if (this.#waiting.length === 0 && slotCount <= this.#freeCount) this.#freeCount -= slotCount;
    else await new Promise<void>((resolve) => this.#waiting.push({ slotCount, resolve }));
    return () => this.#release(slotCount);
  }

  /** Hands the slots directly to the next waiting tasks, so that a new call cannot overtake them. */
  #release(slotCount: number): void {
    this.#freeCount += slotCount;
    for (
      let next = this.#waiting[0];
      next !== undefined && next.slotCount <= this.#freeCount;
      next = this.#waiting[0]
    ) {
      this.#waiting.shift();
      this.#freeCount -= next.slotCount;
      next.resolve();
    }
  }
}
