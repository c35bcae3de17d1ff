import { systemClient } from "@holdfast/base";
import { untilWoken, type OnDemandWork } from "@holdfast/runtime";
import { backgroundWork, type WorkDeps } from "./background-work.ts";
import type { ScrubPosition } from "./search-index.ts";

/** The pause between two passes is a multiple of the duration of a pass, and has a minimum. */
const [pauseFactor, pauseMsMin] = [3, 3_600_000];
/** A pass rests this many times as long as each step took. */
const restFactor = 19;
/** A step that took long has mostly waited for the index process. */
const restMsMax = 2000;

/**
 * Periodically verifies the index of every owner, because SQLite has no checksums and a flipped bit can hide a word. The
 * index deletes a file that fails, and the indexer then rebuilds it. Wake it when the index has been opened.
 */
export function createScrubber(deps: WorkDeps, isOpen: () => boolean): OnDemandWork {
  const { index, clock, metrics } = deps;
  const passes = metrics.counter({
    name: "holdfast_search_scrubs_total",
    help: "Completed checks of the whole search index.",
  });
  let pass: { readonly ownerIds: number[]; readonly startedAtMs: number; position?: ScrubPosition } | undefined;
  let nextPassAtMs = 0;
  return backgroundWork(deps, 10_000, async () => {
    if (!isOpen()) return untilWoken;
    const startedAtMs = clock.monotonicMs();
    if (startedAtMs < nextPassAtMs) return nextPassAtMs - startedAtMs;
    const current = (pass ??= { ownerIds: [...index.ownerIds()], startedAtMs });
    const ownerId = current.ownerIds.at(-1);
    if (ownerId === undefined) {
      passes.add();
      pass = undefined;
      nextPassAtMs = startedAtMs + Math.max(pauseMsMin, pauseFactor * (startedAtMs - current.startedAtMs));
      return 0;
    }
    const position = index.ownerIds().has(ownerId)
      ? await index.ask(systemClient, ownerId, "scrubSome", current.position)
      : undefined;
    if (position !== undefined) current.position = position;
    else {
      delete current.position;
      current.ownerIds.pop();
    }
    return Math.min(restMsMax, restFactor * (clock.monotonicMs() - startedAtMs));
  });
}
