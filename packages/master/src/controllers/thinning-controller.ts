import { hourMs } from "@holdfast/base";
import { decideThinVersions, thinningCutoffMs } from "@holdfast/domain/files";
import { dateOf, type BatchTime } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { thinningTable } from "@holdfast/domain/tree";
import { tableRange } from "../indexes/table-range.ts";
import type { Controller } from "./controller.ts";
import { createStepController, type StepControllerOptions } from "./step-controller.ts";

/** The number of due versions that one step reads. */
const stepRowsMax = 250;
/** The pause between two passes over the due versions. */
const restMs = hourMs;

/**
 * Deletes old file versions according to their age. The controller reads only the versions that are due. Those in
 * the trash remain due, so each pass moves on past them.
 */
export function createThinningController(
  options: Omit<StepControllerOptions, "name" | "decide" | "dueAtMs">,
): Controller {
  const { intervalMs, store, clock } = options;
  let from: readonly [dateMs: number, versionId: number] = [0, 0];
  let restsUntilMs = 0;
  return {
    name: "thinning",
    intervalMs,
    step: async (isLeading) => {
      if (clock.monotonicMs() < restsUntilMs) return restsUntilMs - clock.monotonicMs();
      const cutoffMs = Math.max(0, thinningCutoffMs(readerOf(store), Math.floor(clock.wallMs())));
      const range = { prefix: from, through: [Math.max(from[0], cutoffMs)], limit: stepRowsMax } as const;
      const entryIds = new Set<number>();
      let rowCount = 0;
      for await (const [[dateMs, versionId], { entryId }] of tableRange(store, thinningTable, range)) {
        from = [dateMs, versionId + 1];
        entryIds.add(entryId);
        rowCount += 1;
      }
      if (rowCount < stepRowsMax) {
        from = [0, 0];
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
