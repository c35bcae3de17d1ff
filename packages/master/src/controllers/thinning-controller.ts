import { hourMs } from "@holdfast/base";
import { decideThinVersions } from "@holdfast/domain/files";
import { dateOf, type BatchTime } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { entryTable } from "@holdfast/domain/tree";
import { tableRange } from "../indexes/table-range.ts";
import type { Controller } from "./controller.ts";
import { createStepController, type StepControllerOptions } from "./step-controller.ts";

/** The number of entries and versions that one step reads. */
const stepRowsMax = 500;
/** The pause between two passes over all entries. */
const restMs = hourMs;

/**
 * Deletes old file versions according to their age. The controller slowly scans all entries, so it needs no index of
 * its own.
 */
export function createThinningController(
  options: Omit<StepControllerOptions, "name" | "decide" | "dueAtMs">,
): Controller {
  const { intervalMs, store, clock } = options;
  let afterId = 0;
  let restsUntilMs = 0;
  return {
    name: "thinning",
    intervalMs,
    step: async (isLeading) => {
      if (clock.monotonicMs() < restsUntilMs) return restsUntilMs - clock.monotonicMs();
      const range = { prefix: [afterId + 1], through: [Number.MAX_SAFE_INTEGER], limit: stepRowsMax } as const;
      const entryIds: number[] = [];
      let rowCount = 0;
      for await (const [[entryId], { versionCount }] of tableRange(store, entryTable, range)) {
        afterId = entryId;
        if (versionCount > 1) entryIds.push(entryId);
        rowCount += Math.max(1, versionCount);
        if (rowCount >= stepRowsMax) break;
      }
      if (rowCount < stepRowsMax) {
        afterId = 0;
        restsUntilMs = clock.monotonicMs() + restMs;
      }
      for (const entryId of entryIds) {
        const decide = (tables: TableReader, time: BatchTime) => decideThinVersions(tables, entryId, dateOf(time));
        await createStepController({ ...options, name: "thinning", decide }).step(isLeading);
      }
      return Math.max(0, restsUntilMs - clock.monotonicMs());
    },
  };
}
