import { hourMs } from "@holdfast/base";
import { decideThinVersions, thinningCutoffMs } from "@holdfast/domain/files";
import { dateOf, type BatchTime } from "@holdfast/domain/kernel";
import { idAtEnd, readerOf, type TableReader } from "@holdfast/domain/store";
import { dueThinningKeys } from "@holdfast/domain/tree";
import type { Controller } from "./controller.ts";
import { createStepController, type StepControllerOptions } from "./step-controller.ts";

/** The number of due versions that one step reads. */
const stepRowsMax = 250;
/** The pause between two passes over the due versions. */
const pauseMs = hourMs;

/**
 * Deletes old file versions according to their age. The controller reads only the versions that are due. Those in
 * the trash remain due, so each pass moves on past them.
 */
export function createThinningController(
  options: Omit<StepControllerOptions, "name" | "decide" | "dueAtMs">,
): Controller {
  const { intervalMs, store, clock } = options;
  const applied = readerOf(store);
  let afterKey: Uint8Array | undefined;
  let pausedUntilMs = 0;
  return {
    name: "thinning",
    intervalMs,
    step: async (isLeading) => {
      if (clock.monotonicMs() < pausedUntilMs) return pausedUntilMs - clock.monotonicMs();
      const cutoffMs = thinningCutoffMs(applied, Math.floor(clock.wallMs()));
      const keys = dueThinningKeys(applied, cutoffMs, { key: afterKey ?? new Uint8Array(0), limit: stepRowsMax });
      afterKey = keys[stepRowsMax - 1];
      if (afterKey === undefined) pausedUntilMs = clock.monotonicMs() + pauseMs;
      for (const entryId of new Set(keys.map(idAtEnd))) {
        const decide = (tables: TableReader, time: BatchTime) => decideThinVersions(tables, entryId, dateOf(time));
        await createStepController({ ...options, name: "thinning", decide }).step(isLeading);
      }
      return Math.max(0, pausedUntilMs - clock.monotonicMs());
    },
  };
}
