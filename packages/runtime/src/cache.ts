import { LRUCache } from "lru-cache";
import type { Clock } from "./ports/clock.ts";

/** A map that evicts its least recently used entries when it is full. `get` and `set` count as uses, but `has` does not. */
export type Cache<Key extends {}, Value extends {}> = LRUCache<Key, Value>;

interface CacheOptions<Value> {
  /** The maximum total size. A value that exceeds it alone is not cached. */
  readonly sizeMax: number;
  /** Returns a value's size as a whole number. Each value counts as at least 1, which is also the default. */
  readonly sizeOf?: (value: Value) => number;
  /** If this is given, an entry expires once more than `afterMs` have passed since it was set. */
  readonly expiry?: { readonly clock: Pick<Clock, "monotonicMs">; readonly afterMs: number };
}

/** Creates a cache that uses neither timers nor the machine's clock, so that simulations stay reproducible. */
export function createCache<Key extends {}, Value extends {}>(options: CacheOptions<Value>): Cache<Key, Value> {
  const { sizeMax, sizeOf = () => 1, expiry } = options;
  return new LRUCache<Key, Value>({
    // With `max` instead of `maxSize`, the library would allocate the memory for a full cache in advance.
    maxSize: sizeMax,
    sizeCalculation: (value) => Math.max(1, sizeOf(value)),
    ...(expiry && {
      ttl: expiry.afterMs,
      // Any other resolution makes the library remember the time until a real timer fires.
      ttlResolution: 0,
      perf: { now: () => expiry.clock.monotonicMs() },
    }),
  });
}
