import { create } from "@bufbuild/protobuf";
import { listWords } from "@holdfast/base";
import { FeatureLevelSchema, type FeatureLevel } from "@holdfast/proto/machines/v1/machines";
import { planFeatureLevel, type LevelReports } from "../../controllers/feature-level/plan.ts";
import { newestFeatureLevel as newestLevel, readLevel } from "../../domain/kernel/feature-level.ts";
import type { TableReader } from "../../domain/store/tables.ts";

/** Describes the cluster's feature level, and the masters and gateways that must be upgraded before it can rise. */
export function describeFeatureLevel(tables: TableReader, reports: LevelReports): FeatureLevel {
  const level = readLevel(tables);
  if (level >= newestLevel)
    return create(FeatureLevelSchema, { level, newestLevel, sentence: `Feature level ${level}: all features are on.` });
  const waitingFor = [...planFeatureLevel(tables, reports).waitingFor];
  const state =
    waitingFor.length === 0 ? "are being switched on" : `wait for ${listWords(waitingFor)} to run the new version`;
  const sentence = `Feature level ${level} of ${newestLevel}: new features ${state}.`;
  return create(FeatureLevelSchema, { level, newestLevel, waitingFor, sentence });
}
