import { setTimeout as delay } from "node:timers/promises";

/**
 * Waits until a condition is true; throws its name after the timeout, whose default is enough on a busy machine. Errors of
 * the condition are thrown at once.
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
    // Asking costs processor time, so the pauses grow with the wait.
    await delay(Math.min(25 + waitedMs / 20, 250));
  }
}
