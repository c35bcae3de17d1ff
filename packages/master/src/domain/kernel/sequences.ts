/** Helpers that read no more of a lazy sequence than they need. Node 20 has no iterator helpers. */

/** The first items, at most `count`. */
export function takeFirst<T>(items: Iterable<T>, count: number): T[] {
  const taken: T[] = [];
  if (count <= 0) return taken;
  for (const item of items) {
    taken.push(item);
    if (taken.length === count) break;
  }
  return taken;
}

/** The first item that passes a test, if any. */
export function findFirst<T, S extends T>(items: Iterable<T>, test: (item: T) => item is S): S | undefined;
export function findFirst<T>(items: Iterable<T>, test: (item: T) => boolean): T | undefined;
export function findFirst<T>(items: Iterable<T>, test: (item: T) => boolean): T | undefined {
  for (const item of items) if (test(item)) return item;
  return undefined;
}
