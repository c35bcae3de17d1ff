import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createMetrics, createRecordingLogger, type Metrics, type RecordingLogger } from "@holdfast/observability";
import { createNodeClock, createNodeTimers } from "@holdfast/runtime/node";
import type { Wanted } from "../jobs.ts";
import { openThumbnails, type ThumbnailsOptions } from "../node/open-thumbnails.ts";
import type { Outcome, Thumbnails, ThumbnailSource } from "../thumbnails.ts";

/** The thumbnail service with real worker processes and its own cache folder. */
export interface ThumbnailsForTest extends Thumbnails {
  readonly directory: string;
  readonly metrics: Metrics;
  readonly logger: RecordingLogger;
  /** `get` without an abort signal. */
  ask(source: ThumbnailSource, wanted?: Wanted): Promise<Outcome>;
}

/** `stop` also deletes the cache folder. */
export async function openThumbnailsForTest(options: Partial<ThumbnailsOptions> = {}): Promise<ThumbnailsForTest> {
  const directory = options.directory ?? (await mkdtemp(path.join(tmpdir(), "holdfast-thumbnails-")));
  const [metrics, logger] = [createMetrics(), createRecordingLogger()];
  const ports = { clock: createNodeClock(), timers: createNodeTimers(), metrics, logger };
  const thumbnails = openThumbnails({
    ...ports,
    directory,
    cacheBytesMax: 64 * 1024 * 1024,
    isYielding: () => false,
    ...options,
    // Normal priority, so that a busy test machine does not starve the workers.
    limits: { niceness: 0, ...options.limits },
  });
  return {
    directory,
    metrics,
    logger,
    get isShortOfMemory() {
      return thumbnails.isShortOfMemory === true;
    },
    get: (source, wanted, signal, priority) => thumbnails.get(source, wanted, signal, priority),
    capabilities: () => thumbnails.capabilities(),
    hasOcr: () => thumbnails.hasOcr(),
    ask: (source, wanted = "small") => thumbnails.get(source, wanted, new AbortController().signal),
    stop: async () => {
      await thumbnails.stop();
      await rm(directory, { recursive: true, force: true });
    },
  };
}
