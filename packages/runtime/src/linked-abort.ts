/** An abort signal that also aborts when its parent does. */
export interface LinkedAbort {
  readonly signal: AbortSignal;
  /** Idempotent. Does not abort the parent. */
  abort(): void;
  /**
   * Removes the listener from the parent signal. Call this when the work has ended, because a long-lived parent would
   * otherwise keep the listener in memory.
   */
  release(): void;
}

/** One shared abort reason, because creating an error with its stack trace costs as much as a small request. */
const notWanted = new Error("The work is no longer needed.");

/**
 * Creates an abort signal linked to `parent`. `AbortSignal.any` does the same, but Node never frees its signals while
 * they have listeners.
 */
export function linkAbort(parent: AbortSignal): LinkedAbort {
  const own = new AbortController();
  const follow = (): void => own.abort(parent.reason);
  if (parent.aborted) follow();
  else parent.addEventListener("abort", follow, { once: true });
  return {
    signal: own.signal,
    abort: () => own.abort(notWanted),
    release: () => parent.removeEventListener("abort", follow),
  };
}
