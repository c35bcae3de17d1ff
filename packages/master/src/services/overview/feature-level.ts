import { create } from "@bufbuild/protobuf";
import { listWords } from "@holdfast/base";
import { newestFeatureLevel as newestLevel, readLevel } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { FeatureLevelSchema, type FeatureLevel } from "@holdfast/proto/machines/v1/machines";
import { planFeatureLevel, type LevelReports } from "../../controllers/feature-level/plan.ts";

/** Describes the cluster's feature level, and names the masters and gateways that must be upgraded before it rises. */
export function describeFeatureLevel(tables: TableReader, reports: LevelReports): FeatureLevel {
  const level = readLevel(tables);
  if (level >= newestLevel)
    return create(FeatureLevelSchema, {
      level,
      newestLevel,
      sentence: `All features of this version are enabled (feature level ${level}).`,
    });
  const waitingFor = [...planFeatureLevel(tables, reports).waitingFor];
  const state =
    waitingFor.length === 0 ? "are being enabled" : `will be enabled once you have upgraded ${listWords(waitingFor)}`;
  const sentence = `New features ${state} (feature level ${level} of ${newestLevel}).`;
  return create(FeatureLevelSchema, { level, newestLevel, waitingFor, sentence });
}
