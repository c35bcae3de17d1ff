import { hourMs, isMaintenanceDue, systemClient, untilMaintenanceMs } from "@holdfast/base";
import { untilWoken, type OnDemandWork } from "@holdfast/runtime";
import { backgroundWork, type WorkDeps } from "./background-work.ts";

/** The pause between passes is the duration of a pass multiplied by `factor`, but at least `minMs`. */
const passPause = { factor: 3, minMs: hourMs };
/** After each step, the scrubber pauses for the step's duration multiplied by this factor. */
const pauseFactor = 19;
/**
 * The longest pause after a step. The pause is capped because a slow step has spent most of its time waiting for the
 * index process rather than working.
 */
const pauseMsMax = 2000;

/**
 * Creates the job that periodically verifies every owner's index, because SQLite has no checksums and a flipped bit can
 * hide a word. An index file that fails the check is deleted, and the indexer then rebuilds it. Wake the job once the
 * index is open. An unfinished pass continues after a restart. An idle gateway begins a pass only in the daily
 * maintenance.
 */
export function createScrubber(deps: WorkDeps, isOpen: () => boolean): OnDemandWork {
  const { index, clock, rest, metrics } = deps;
  const passes = metrics.counter({
    name: "holdfast_search_scrubs_total",
    help: "Completed checks of the whole search index.",
  });
  /** When the previous step of the running pass began. */
  let steppedAtMs: number | undefined;
  let nextPassAtMs = 0;
  /** The wall-clock time at which the last pass ended. */
  let passedAtMs = 0;
  return backgroundWork(deps, 10_000, async () => {
    if (!isOpen()) return untilWoken;
    const startedAtMs = clock.monotonicMs();
    if (index.progress.scrub === undefined && !isMaintenanceDue(passedAtMs, clock.wallMs())) {
      const dueInMs = startedAtMs < nextPassAtMs || rest?.isBusy !== false ? nextPassAtMs - startedAtMs : untilWoken;
      if (dueInMs > 0) return Math.min(dueInMs, untilMaintenanceMs(clock.wallMs()));
    }
    const current = (index.progress.scrub ??= { ownerIds: [...index.ownerIds()], tookMs: 0 });
    current.tookMs += startedAtMs - (steppedAtMs ?? startedAtMs);
    steppedAtMs = startedAtMs;
    const ownerId = current.ownerIds.at(-1);
    if (ownerId === undefined) {
      passes.add();
      passedAtMs = clock.wallMs();
      index.progress.scrub = undefined;
      steppedAtMs = undefined;
      nextPassAtMs = startedAtMs + Math.max(passPause.minMs, passPause.factor * current.tookMs);
      return 0;
    }
    current.position = index.ownerIds().has(ownerId)
      ? await index.ask(systemClient, ownerId, "scrubSome", current.position)
      : undefined;
    if (current.position === undefined) current.ownerIds.pop();
    return Math.min(pauseMsMax, pauseFactor * (clock.monotonicMs() - startedAtMs));
  });
}
