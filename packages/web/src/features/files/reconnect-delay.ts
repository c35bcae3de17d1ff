import { delay } from "../../lib/time.ts";

/** Resolves after a delay, or earlier if the browser comes back online or the signal aborts. */
export async function delayUntilOnline(waitMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  const waiting = new AbortController();
  const stopWaiting = () => waiting.abort();
  signal.addEventListener("abort", stopWaiting);
  addEventListener("online", stopWaiting);
  await delay(waitMs, waiting.signal);
  signal.removeEventListener("abort", stopWaiting);
  removeEventListener("online", stopWaiting);
}
