/**
 * Helpers that read only as much of a lazy sequence as necessary. They are needed because Node 20 has no iterator
 * helpers.
 */

/** Returns up to `count` items from the start of a sequence. */
export function takeFirst<T>(items: Iterable<T>, count: number): T[] {
  const taken: T[] = [];
  if (count <= 0) return taken;
  for (const item of items) {
    taken.push(item);
    if (taken.length === count) break;
  }
  return taken;
}

/** Returns the first item that passes a test, or undefined. */
export function findFirst<T, S extends T>(items: Iterable<T>, test: (item: T) => item is S): S | undefined;
export function findFirst<T>(items: Iterable<T>, test: (item: T) => boolean): T | undefined;
export function findFirst<T>(items: Iterable<T>, test: (item: T) => boolean): T | undefined {
  for (const item of items) if (test(item)) return item;
  return undefined;
}

/** Converts the items of a query, which can be paused before each of them. Undefined results are omitted. */
export function* mapInSlices<T, R>(
  items: Iterable<T>,
  convert: (item: T) => R | undefined,
): Generator<undefined, R[], undefined> {
  const results: R[] = [];
  for (const item of items) {
    yield;
    const result = convert(item);
    if (result !== undefined) results.push(result);
  }
  return results;
}

/** Runs a computation without pauses, for a decision that shares it with a query. */
export function inOneStep<T>(slices: Generator<undefined, T, undefined>): T {
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
  }
}
