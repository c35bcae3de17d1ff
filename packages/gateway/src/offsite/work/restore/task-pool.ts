/** Enough small files to fill a pack and a log entry, within a limit on the memory that their contents take. */
const tasksMax = 128;
const heldBytesMax = 48 * 1024 * 1024;

/** Runs a limited number of tasks at the same time. After a task has failed, no more tasks are started. */
export class TaskPool {
  #runningCount = 0;
  #heldBytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #onEnded: (() => void) | undefined;

  /** Waits until there is room, and starts the task. Throws the error of an earlier task. Calls must not overlap. */
  async start(heldBytes: number, task: () => Promise<void>): Promise<void> {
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

  #nextEnd(): Promise<void> {
    return new Promise((resolve) => (this.#onEnded = resolve));
  }
}
