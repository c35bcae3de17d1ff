/**
 * Waits until all pending promise reactions have run. Node runs all microtasks before any `setImmediate` callback, so a
 * single `setImmediate` is enough in a simulation, where no other work is pending.
 */
export function drainMicrotasks(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve));
}

/**
 * Returns a function that runs all pending promise reactions synchronously, or undefined if this version of Node does
 * not support that. The returned function must be called from an event loop callback, not from a promise reaction.
 */
export function microtaskRunner(): (() => void) | undefined {
  // Node calls this function between two callbacks. It is undocumented but has existed since version 0.10.
  const { _tickCallback: run } = process as unknown as { readonly _tickCallback?: unknown };
  return typeof run === "function" ? () => void run.call(process) : undefined;
}
