import { HoldfastError } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";

export interface WaitLimits {
  readonly timers: Timers;
  readonly timeoutMs: number;
  /** Aborted when the caller cancels. */
  readonly signal: AbortSignal | undefined;
  /** Message of the `deadline` error. */
  readonly timeoutMessage: string;
}

/**
 * Runs `wait` with a signal that is aborted when a limit is reached. Errors: `deadline` after `timeoutMs`, `cancelled`
 * when the caller cancelled, otherwise those of `wait`.
 */
export function waitWithin<T>(limits: WaitLimits, wait: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { timers, timeoutMs, signal, timeoutMessage } = limits;
  return new Promise((resolve, reject) => {
    const waiting = new AbortController();
    const end = (): void => {
      timer.cancel();
      signal?.removeEventListener("abort", onAbort);
    };
    const giveUp = (error: HoldfastError): void => {
      end();
      waiting.abort(error);
      reject(error);
    };
    const onAbort = (): void => giveUp(new HoldfastError("cancelled", "The caller cancelled the request."));
    const timer = timers.after(timeoutMs, () => giveUp(new HoldfastError("deadline", timeoutMessage)));
    if (signal?.aborted === true) return onAbort();
    signal?.addEventListener("abort", onAbort, { once: true });
    wait(waiting.signal).finally(end).then(resolve, reject);
  });
}
