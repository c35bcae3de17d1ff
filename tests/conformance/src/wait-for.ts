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
  const untilMs = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > untilMs) throw new Error(`waited ${timeoutMs} ms in vain for ${name}`);
    await delay(25);
  }
}
