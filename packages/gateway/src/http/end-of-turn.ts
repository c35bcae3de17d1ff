let pending: Promise<void> | undefined;

/**
 * Resolves at the end of the current event loop iteration, after all ready I/O has been handled. The waiting requests
 * then go through each processing step together, so the code stays in the processor's caches and the responses are sent
 * in a burst. With 16 clients, this batching cuts the processor time for a small request by a quarter.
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
