/**
 * Runs an operation on `localStorage` or `sessionStorage`. Returns undefined if the browser forbids storage or the storage
 * is full. The web app also works then, but forgets its settings on a reload.
 */
export function tryStorage<Result>(operation: () => Result): Result | undefined {
  try {
    return operation();
  } catch {
    // Browsers refuse in different ways: some throw a `DOMException`, and others set `localStorage` to null.
    return undefined;
  }
}
