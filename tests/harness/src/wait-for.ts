import { setTimeout as delay } from "node:timers/promises";

/**
 * Waits until a condition is true. If the timeout expires first, throws an error that includes `name`. The default
 * timeout is long enough for a busy machine. An error from the condition is thrown immediately.
 */
export async function waitFor(
  name: string,
  condition: () => boolean | Promise<boolean>,
  timeoutMs = 90_000,
): Promise<void> {
  const startedAtMs = performance.now();
  while (!(await condition())) {
    const waitedMs = performance.now() - startedAtMs;
    if (waitedMs > timeoutMs) throw new Error(`waited ${timeoutMs} ms in vain for ${name}`);
    // Polling costs processor time, so the interval grows the longer the wait lasts.
    await delay(Math.min(25 + waitedMs / 20, 250));
  }
}
