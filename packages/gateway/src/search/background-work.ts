import { backOffMs, isHoldfastError } from "@holdfast/base";
import type { Metrics } from "@holdfast/observability";
import type { Thumbnails } from "@holdfast/previews";
import { OnDemandWork, untilWoken, type RestState } from "@holdfast/runtime";
import type { FileSystemDeps } from "../fs/deps.ts";
import type { Pace } from "./pace.ts";
import type { SearchIndex } from "./search-index.ts";

/** The dependencies that the indexer's jobs share. */
export interface IndexerDeps extends FileSystemDeps {
  readonly index: SearchIndex;
  readonly thumbnails: Thumbnails;
  readonly pace: Pace;
  readonly rest?: RestState | undefined;
  readonly metrics: Metrics;
}

/** `IndexerDeps` with the signal that stops the jobs, and a function that is called after each run of a job. */
export type WorkDeps = IndexerDeps & { readonly signal: AbortSignal; readonly onProgress?: () => void };

/** While the gateway is busy, a job pauses for its running time multiplied by this factor. */
const pauseFactor = 19;
const busyPauseMsMin = 1000;
const quietPauseMs = 20;
const afterFailure = { minMs: 500, maxMs: 60_000 };

/**
 * Creates a background job for the indexer. `work` returns the time until its next run (see `OnDemandWork`). While the
 * gateway is busy, the job pauses for up to `pauseMsMax` after each run. After a `HoldfastError`, the job backs off and
 * retries.
 */
export function backgroundWork(
  { timers, clock, pace, logger, signal, onProgress }: WorkDeps,
  pauseMsMax: number,
  work: () => Promise<number>,
): OnDemandWork {
  let ranMs = 0;
  let failureCount = 0;
  const options = {
    timers,
    clock,
    get intervalMs() {
      if (failureCount > 0) return backOffMs(afterFailure, failureCount - 1);
      return pace.isBusy ? Math.min(pauseMsMax, Math.max(busyPauseMsMin, pauseFactor * ranMs)) : quietPauseMs;
    },
  };
  return new OnDemandWork(options, async () => {
    const startedAtMs = clock.monotonicMs();
    try {
      const dueInMs = await work();
      failureCount = 0;
      onProgress?.();
      return dueInMs;
    } catch (error) {
      if (signal.aborted) return untilWoken;
      if (!isHoldfastError(error)) throw error;
      failureCount++;
      if (failureCount === 1) logger.info("search.indexing_postponed", { reason: error.message });
      return 0;
    } finally {
      ranMs = clock.monotonicMs() - startedAtMs;
    }
  });
}
