import { handledElsewhere } from "@holdfast/base";

/**
 * Runs `work` for up to `countMax` items at a time, and yields the results in the order of the items. When the
 * generator ends, early or with an error, no work is running any longer.
 */
export async function* mapAhead<Item, Result>(
  items: AsyncIterable<Item> | Iterable<Item>,
  countMax: number,
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const running: Promise<Result>[] = [];
  try {
    for await (const item of items) {
      const result = work(item);
      result.catch(handledElsewhere);
      running.push(result);
      const oldest = running.length >= countMax ? running.shift() : undefined;
      if (oldest !== undefined) yield await oldest;
    }
    for (let oldest = running.shift(); oldest !== undefined; oldest = running.shift()) yield await oldest;
  } finally {
    await Promise.allSettled(running);
  }
}

/** The number of small requests that may be sent to a target at a time. */
export const smallRequestsMax = 16;

/** Makes a small request for each item, several at a time, and returns the results in the order of the items. */
export async function requestAll<Item, Result>(
  items: Iterable<Item>,
  request: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for await (const result of mapAhead(items, smallRequestsMax, request)) results.push(result);
  return results;
}
