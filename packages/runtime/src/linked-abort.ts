/** An abort signal that also aborts when its parent does. */
export interface LinkedAbort {
  readonly signal: AbortSignal;
  /** Aborts this signal, but not its parent. Calling it again has no effect. */
  abort(): void;
  /**
   * Removes the listener from the parent signal. Call this when the work has ended, because a long-lived parent would
   * otherwise keep the listener in memory.
   */
  release(): void;
}

/**
 * All linked signals share this abort reason, because creating an error with a stack trace takes as long as handling a
 * small request.
 */
const notWanted = new Error("The work is no longer needed.");

/**
 * Creates an abort signal that is linked to `parent`. `AbortSignal.any` is not used, because Node never frees a signal
 * from that function while the signal has listeners.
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
