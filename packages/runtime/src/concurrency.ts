/**
 * Runs a limited number of tasks at the same time. `TaskPool`, `forEachConcurrently` and `mapAhead` wait for all their
 * tasks before they end, so a caller can then release whatever the tasks use, even after an error.
 */
import { handledElsewhere, HoldfastError } from "@holdfast/base";
import { linkAbort } from "./linked-abort.ts";
import { Semaphore } from "./semaphore.ts";

/** How many tasks may run at the same time, and how much memory they may hold together. */
interface TaskLimits {
  readonly tasksMax: number;
  readonly heldBytesMax: number;
}

/** Runs a limited number of tasks at the same time. After a task has failed, no more tasks are started. */
export class TaskPool {
  readonly #limits: TaskLimits;
  readonly #onFailure: (() => void) | undefined;
  #runningCount = 0;
  #heldBytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #onEnded: (() => void) | undefined;

  /** `onFailure` is called as soon as something fails, so that the caller can abort the remaining tasks. */
  constructor(limits: TaskLimits, onFailure?: () => void) {
    this.#limits = limits;
    this.#onFailure = onFailure;
  }

  /** Waits until there is room, and starts the task. Throws the error of an earlier task. Calls must not overlap. */
  async start(heldBytes: number, task: () => Promise<void>): Promise<void> {
    await this.untilFree(heldBytes);
    this.#runningCount++;
    this.#heldBytes += heldBytes;
    void task()
      .catch((error: unknown) => this.#fail(error))
      .finally(() => {
        this.#runningCount--;
        this.#heldBytes -= heldBytes;
        this.#onEnded?.();
      });
  }

  /** Waits until a task that holds `heldBytes` could start. Throws the error of an earlier task. */
  async untilFree(heldBytes: number): Promise<void> {
    const { tasksMax, heldBytesMax } = this.#limits;
    const isFull = () => this.#runningCount >= tasksMax || this.#heldBytes + heldBytes > heldBytesMax;
    while (this.#runningCount > 0 && isFull()) await this.#nextEnd();
    if (this.#failure !== undefined) throw this.#failure.error;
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
      this.#fail(error);
    }
    await this.finish();
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#onFailure?.();
  }

  #nextEnd(): Promise<void> {
    return new Promise((resolve) => (this.#onEnded = resolve));
  }
}

/**
 * Runs `work` for all items, at most `concurrencyMax` at a time. If a call fails, the other calls are aborted through
 * their signal. The first error is thrown once all calls have ended.
 */
export async function forEachConcurrently<T>(
  items: Iterable<T> | AsyncIterable<T>,
  options: { readonly concurrencyMax: number; readonly signal: AbortSignal },
  work: (item: T, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const stop = linkAbort(options.signal);
  const pool = new TaskPool({ tasksMax: options.concurrencyMax, heldBytesMax: Infinity }, stop.abort);
  try {
    await pool.within(async () => {
      for await (const item of items) {
        await pool.start(0, () => work(item, stop.signal));
        // An item can be large, so the next one is read only when its task can start.
        await pool.untilFree(0);
      }
    });
  } finally {
    stop.release();
  }
}

/**
 * Runs `work` for up to `countMax` items at a time, and yields the results in the order of the items. When the
 * generator ends, early or with an error, no work is running any longer.
 */
export async function* mapAhead<Item, Result>(
  items: AsyncIterable<Item> | Iterable<Item>,
  countMax: number,
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const running: Promise<Result>[] = [];
  try {
    for await (const item of items) {
      const result = work(item);
      result.catch(handledElsewhere);
      running.push(result);
      const oldest = running.length >= countMax ? running.shift() : undefined;
      if (oldest !== undefined) yield await oldest;
    }
    for (let oldest = running.shift(); oldest !== undefined; oldest = running.shift()) yield await oldest;
  } finally {
    await Promise.allSettled(running);
  }
}

/** Runs `work` as soon as a slot is free. Throws `cancelled` instead if the signal was aborted during the wait. */
export type Limit = <T>(work: () => Promise<T>, signal: AbortSignal) => Promise<T>;

/** Creates a `Limit` that runs at most `concurrencyMax` tasks at a time, in the order of their arrival. */
export function createLimit(concurrencyMax: number): Limit {
  const slots = new Semaphore(concurrencyMax);
  return (work, signal) =>
    slots.run(() => (signal.aborted ? Promise.reject(new HoldfastError("cancelled", "Interrupted.")) : work()));
}
