import { HoldfastError } from "@holdfast/base";
import type { LogIndex } from "../core/types.ts";

interface Waiter {
  readonly index: LogIndex;
  /** Ends the wait, successfully unless an error is given, and removes the waiter. */
  readonly settle: (error?: HoldfastError) => void;
}

/** Tracks the index of the last applied entry, and lets callers wait until a given entry has been applied. */
export class AppliedIndex {
  #value: LogIndex;
  readonly #waiters = new Set<Waiter>();
  #ending: HoldfastError | undefined;

  constructor(value: LogIndex) {
    this.#value = value;
  }

  get value(): LogIndex {
    return this.#value;
  }

  /** Resolves when `index` is applied. Errors: `cancelled` by the signal, or the error passed to `end`. */
  wait(index: LogIndex, signal?: AbortSignal): Promise<void> {
    if (index <= this.#value) return Promise.resolve();
    if (this.#ending !== undefined) return Promise.reject(this.#ending);
    const cancelled = (): HoldfastError =>
      new HoldfastError("cancelled", "The caller stopped waiting for the entry to be applied.");
    if (signal?.aborted === true) return Promise.reject(cancelled());
    return new Promise((resolve, reject) => {
      const onAbort = (): void => settle(cancelled());
      const settle = (error?: HoldfastError): void => {
        this.#waiters.delete(waiter);
        signal?.removeEventListener("abort", onAbort);
        if (error === undefined) resolve();
        else reject(error);
      };
      const waiter = { index, settle };
      this.#waiters.add(waiter);
      signal?.addEventListener("abort", onAbort, { once: true });
    });
  }

  /** Records that everything up to `index` is applied, and resolves the callers that waited for it. */
  advance(index: LogIndex): void {
    this.#value = index;
    for (const waiter of this.#waiters) if (waiter.index <= index) waiter.settle();
  }

  /** Rejects all waiting and future callers. */
  end(error: HoldfastError): void {
    this.#ending = error;
    for (const waiter of this.#waiters) waiter.settle(error);
  }
}
