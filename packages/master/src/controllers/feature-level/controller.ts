import { clusterTable, eventsToReach, hasLevel, newestFeatureLevel } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { untilWoken, type KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { submitEvents, type Controller } from "../controller.ts";
import { planFeatureLevel, type LevelReports } from "./plan.ts";

export interface FeatureLevelControllerOptions {
  readonly raft: { status(): LevelReports["members"] };
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly machines: LevelReports["machines"];
  /** Asks all masters for their status. */
  readonly masters: () => Promise<LevelReports["masters"]>;
}

/**
 * Raises the feature level once every master and gateway has been upgraded. Until then, the controller keeps checking
 * which levels they support.
 */
export function createFeatureLevelController(options: FeatureLevelControllerOptions): Controller {
  const { raft, submitter, machines } = options;
  const applied = readerOf(options.store);
  return {
    name: "feature-level",
    intervalMs: 1000,
    step: async (isLeading) => {
      if (hasLevel(applied, newestFeatureLevel) || applied.get(clusterTable, []) === undefined) return untilWoken;
      const masters = await options.masters();
      const eventsFor = (tables: TableReader) =>
        eventsToReach(tables, planFeatureLevel(tables, { members: raft.status(), masters, machines }).commonLevel);
      if (!isLeading() || eventsFor(applied).length === 0) return 0;
      await submitEvents(submitter, "feature-level", eventsFor);
      return 0;
    },
  };
}
