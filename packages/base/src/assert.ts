/** Thrown when an invariant does not hold. This error always indicates a bug, and it ends the process. */
export class AssertionError extends Error {
  override readonly name = "AssertionError";
}

/**
 * Checks an invariant. The check also runs in production, so that an invalid state cannot spread. `truth` describes the
 * invariant.
 */
export function assert(condition: boolean, truth: string): asserts condition {
  if (!condition) throw new AssertionError(`invariant broken: ${truth}`);
}

/** Returns `value`, and throws an `AssertionError` if it is missing. `truth` explains why it cannot be missing. */
export function must<T>(value: T | undefined | null, truth: string): T {
  if (value === undefined || value === null) throw new AssertionError(`invariant broken: ${truth}`);
  return value;
}

/** Call this in the `default` branch of a `switch`, so that a missing case becomes a type error. */
export function exhaustive(value: never): never {
  throw new AssertionError(`invariant broken: unexpected variant ${JSON.stringify(value)}`);
}
