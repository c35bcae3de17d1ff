import { HoldfastError } from "@holdfast/base";

/**
 * Runs `work` for all items, at most `concurrencyMax` at a time. If a call fails, the other calls are aborted through
 * their signal. The first error is thrown once all calls have ended.
 */
export async function forEachConcurrently<T>(
  items: Iterable<T> | AsyncIterable<T>,
  options: { readonly concurrencyMax: number; readonly signal: AbortSignal },
  work: (item: T, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const running = new Set<Promise<void>>();
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  let failure: { readonly thrown: unknown } | undefined;
  let onEnded = (): void => undefined;
  const fail = (thrown: unknown): void => {
    failure ??= { thrown };
    stop.abort();
  };
  try {
    for await (const item of items) {
      const task = work(item, signal)
        .catch(fail)
        .finally(() => {
          running.delete(task);
          onEnded();
        });
      running.add(task);
      if (running.size >= options.concurrencyMax) await new Promise<void>((resolve) => (onEnded = resolve));
      if (failure !== undefined) break;
    }
  } catch (thrown) {
    fail(thrown);
  }
  await Promise.all(running);
  if (failure !== undefined) throw failure.thrown;
}

/** Runs `work` as soon as a slot is free. Throws `cancelled` instead if the signal was aborted during the wait. */
export type Limit = <T>(work: () => Promise<T>, signal: AbortSignal) => Promise<T>;

/**
 * Creates a `Limit` that runs at most `concurrencyMax` tasks at a time. Waiting tasks start in the order of arrival.
 */
export function createLimit(concurrencyMax: number): Limit {
  const waiting: (() => void)[] = [];
  let runningOrWaitingCount = 0;
  return async (work, signal) => {
    runningOrWaitingCount++;
    if (runningOrWaitingCount > concurrencyMax) await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      if (signal.aborted) throw new HoldfastError("cancelled", "Interrupted.");
      return await work();
    } finally {
      runningOrWaitingCount--;
      waiting.shift()?.();
    }
  };
}
