let pending: Promise<void> | undefined;

/**
 * Resolves at the end of the current turn of the event loop, after all I/O that is ready has been handled. Requests
 * that wait for it then run each step back to back, so the code stays in the processor's caches and responses are sent
 * in a burst. With 16 clients, that saves a quarter of a small request's processor time.
 */
export function endOfTurn(): Promise<void> {
  pending ??= new Promise((resolve) => {
    setImmediate(() => {
      pending = undefined;
      resolve();
    });
  });
  return pending;
}
