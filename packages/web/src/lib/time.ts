/** This is the only module in the web app that uses the clock and timers directly. */

/** Returns the milliseconds since 1970. */
export function nowMs(): number {
  return Date.now();
}

/** Runs `action` once after a delay. Returns a function that cancels it. */
export function after(waitMs: number, action: () => void): () => void {
  const timer = setTimeout(action, waitMs);
  return () => clearTimeout(timer);
}

/** Runs `action` at an interval. Returns a function that stops it. */
export function every(intervalMs: number, action: () => void): () => void {
  const timer = setInterval(action, intervalMs);
  return () => clearInterval(timer);
}

/** Resolves after a delay, or as soon as the signal aborts. It never rejects. */
export function delay(waitMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve();
    // Polling loops reuse one signal for hours, so each delay must remove its listener.
    const finish = (): void => {
      cancel();
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const cancel = after(waitMs, finish);
    signal?.addEventListener("abort", finish);
  });
}

/** Runs `action` when the browser is idle, after two seconds at the latest. */
export function whenIdle(action: () => void): void {
  if (typeof requestIdleCallback === "function") requestIdleCallback(action, { timeout: 2000 });
  else after(200, action);
}
