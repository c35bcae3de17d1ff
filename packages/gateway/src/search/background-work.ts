import { backOffMs, isHoldfastError } from "@holdfast/base";
import type { Metrics } from "@holdfast/observability";
import { OnDemandWork } from "@holdfast/runtime";
import type { Thumbnails } from "@holdfast/previews";
import type { FileSystemDeps } from "../fs/deps.ts";
import type { Pace } from "./pace.ts";
import type { SearchIndex } from "./search-index.ts";

/** What the parts of the indexer work with. */
export interface IndexerDeps extends FileSystemDeps {
  readonly index: SearchIndex;
  readonly thumbnails: Thumbnails;
  readonly pace: Pace;
  readonly metrics: Metrics;
}

/** With the signal that stops them. */
export type WorkDeps = IndexerDeps & { readonly signal: AbortSignal };

/** While the gateway is busy, a job rests this many times as long as it has run. */
const restFactor = 19;
const afterFailure = { minMs: 500, maxMs: 60_000 };

/**
 * A job of the indexer; see `OnDemandWork`. While the gateway is busy it rests for a second or more after each run, up to
 * `restMsMax`. After a `HoldfastError` it is tried again later.
 */
export function backgroundWork(
  { timers, clock, pace, logger, signal }: WorkDeps,
  restMsMax: number,
  work: () => Promise<number>,
): OnDemandWork {
  let ranMs = 0;
  let failureCount = 0;
  const options = {
    timers,
    clock,
    get intervalMs() {
      if (failureCount > 0) return backOffMs(afterFailure, failureCount - 1);
      return pace.isBusy ? Math.min(restMsMax, Math.max(1000, restFactor * ranMs)) : 20;
    },
  };
  return new OnDemandWork(options, async () => {
    const startedAtMs = clock.monotonicMs();
    try {
      const dueInMs = await work();
      failureCount = 0;
      return dueInMs;
    } catch (error) {
      if (signal.aborted) return Infinity;
      if (!isHoldfastError(error)) throw error;
      if (failureCount++ === 0) logger.info("search.indexing_postponed", { reason: error.message });
      return 0;
    } finally {
      ranMs = clock.monotonicMs() - startedAtMs;
    }
  });
}
