import { ok } from "@holdfast/base";
import { tableRange } from "../application/table-range.ts";
import { entryTable } from "../domain/namespace/state.ts";
import { readerOf } from "../domain/tables.ts";
import { decideThinVersions } from "../domain/versions/thinning.ts";
import type { Controller } from "./controller.ts";
import type { StepControllerOptions } from "./step-controller.ts";

/** Entries and versions that one step reads. */
const stepRowsMax = 500;
/** Pause between two passes over all entries. */
const restMs = 3_600_000;

/** Thins out old versions. It reads all entries slowly, so it needs no index, and finds files of earlier releases too. */
export function createThinningController(options: Omit<StepControllerOptions, "name" | "decide">): Controller {
  const { intervalMs, store, submitter, clock } = options;
  let afterId = 0;
  let restsUntilMs = 0;
  return {
    name: "thinning",
    intervalMs,
    step: async (isLeading) => {
      if (clock.monotonicMs() < restsUntilMs) return;
      const range = { prefix: [afterId + 1], through: [Number.MAX_SAFE_INTEGER], limit: stepRowsMax } as const;
      const entryIds: number[] = [];
      let rowCount = 0;
      for await (const [[entryId], { versionCount }] of tableRange(store, entryTable, range)) {
        afterId = entryId;
        if (versionCount > 1) entryIds.push(entryId);
        rowCount += Math.max(1, versionCount);
        if (rowCount >= stepRowsMax) break;
      }
      if (rowCount < stepRowsMax) [afterId, restsUntilMs] = [0, clock.monotonicMs() + restMs];
      for (const entryId of entryIds) {
        if (!isLeading()) return;
        if (decideThinVersions(readerOf(store), entryId, clock.wallMs()).events.length === 0) continue;
        await submitter.submit({
          actor: "controller:thinning",
          decide: (tables, { atMs }) => ok(decideThinVersions(tables, entryId, atMs)),
        });
      }
    },
  };
}
