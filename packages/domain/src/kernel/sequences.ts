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
