import { HoldfastError } from "@holdfast/base";
import type { Timer } from "./ports/timers.ts";

/**
 * Implements `Timers.sleep` with `Timers.after`, for all implementations of the port. Throws `cancelled` if the signal
 * aborts.
 */
export function sleepWith(
  after: (delayMs: number, callback: () => void) => Timer,
  delayMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const cancelled = (): HoldfastError => new HoldfastError("cancelled", "The wait was cancelled.");
    if (signal?.aborted === true) return reject(cancelled());
    const onAbort = (): void => {
      timer.cancel();
      reject(cancelled());
    };
    const timer = after(delayMs, () => {
      signal?.removeEventListener("abort", onAbort);
      resolve();
    });
    signal?.addEventListener("abort", onAbort, { once: true });
  });
}
