/**
 * Runs an operation on `localStorage` or `sessionStorage`. Returns undefined if the browser blocks storage or the
 * storage is full. The web app still works in that case, but it loses its settings on a reload.
 */
export function tryStorage<Result>(operation: () => Result): Result | undefined {
  try {
    return operation();
  } catch {
    // Browsers block storage in different ways: some throw a `DOMException`, and others set `localStorage` to null.
    return undefined;
  }
}

/** Returns how much more the browser lets this site store. That is unknown over plain HTTP and in Safari 16. */
export async function freeStorageBytes(): Promise<number | undefined> {
  if (typeof navigator.storage?.estimate !== "function") return undefined;
  const { quota, usage = 0 } = await navigator.storage.estimate();
  return quota === undefined ? undefined : quota - usage;
}
