/** How many tasks may run at the same time, and how much memory they may hold together. */
interface TaskLimits {
  readonly tasksMax: number;
  readonly heldBytesMax: number;
}

/** Runs a limited number of tasks at the same time. After a task has failed, no more tasks are started. */
export class TaskPool {
  readonly #limits: TaskLimits;
  #runningCount = 0;
  #heldBytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #onEnded: (() => void) | undefined;

  constructor(limits: TaskLimits) {
    this.#limits = limits;
  }

  /** Waits until there is room, and starts the task. Throws the error of an earlier task. Calls must not overlap. */
  async start(heldBytes: number, task: () => Promise<void>): Promise<void> {
    const { tasksMax, heldBytesMax } = this.#limits;
    const isFull = () => this.#runningCount >= tasksMax || this.#heldBytes + heldBytes > heldBytesMax;
    while (this.#runningCount > 0 && isFull()) await this.#nextEnd();
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#runningCount++;
    this.#heldBytes += heldBytes;
    void task()
      .catch((error: unknown) => void (this.#failure ??= { error }))
      .finally(() => {
        this.#runningCount--;
        this.#heldBytes -= heldBytes;
        this.#onEnded?.();
      });
  }

  /** Waits until all tasks have ended, and throws the first error among them. */
  async finish(): Promise<void> {
    while (this.#runningCount > 0) await this.#nextEnd();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Runs work that starts tasks, and returns when they have all ended, even if the work or a task has failed. */
  async within(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#failure ??= { error };
    }
    await this.finish();
  }

  #nextEnd(): Promise<void> {
    return new Promise((resolve) => (this.#onEnded = resolve));
  }
}
