import { formatBytes } from "@holdfast/base";
import { audited } from "../../kernel/audit.ts";
import { evolveFeatureLevelRaised } from "../../kernel/feature-level.ts";
import { clusterChange, defineEvent, unannounced } from "../../kernel/feature.ts";
import { clusterTable } from "../../kernel/state.ts";
import { noteTime } from "../../kernel/time-record.ts";
import { replicasText } from "../nodes/refusals.ts";
import { evolveClusterRecovered } from "./recovery.ts";
import { evolveRetentionLimitChanged } from "./retention-limit.ts";
import { describeRollback, evolveRollbackNoted, isCopiedFolder } from "./rollback.ts";
import { evolveTrashRetention } from "./trash-retention.ts";

const failure = { kind: "failure", severity: "warning" } as const;

/** Cluster initialisation and recovery, the feature level, the record of time, and the trash retention period. */
export const setupFeature = [
  defineEvent("clusterInitialised", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { clusterId, chunkSizeBytes, replication, etagSuffix }) =>
      tables.set(clusterTable, [], { clusterId, chunkSizeBytes, replication, etagSuffix }),
    describe: () => "The cluster was set up",
    timeline: ({ replication, chunkSizeBytes }) => ({
      kind: "change",
      detail: `${replicasText(replication)} of every chunk; chunks of ${formatBytes(chunkSizeBytes)}`,
    }),
  }),
  defineEvent("clusterRecovered", {
    ...unannounced,
    audit: "none",
    evolve: evolveClusterRecovered,
    describe: ({ lostSinceMs }) =>
      lostSinceMs === undefined
        ? "The cluster began a new epoch after a move or a recovery"
        : "The cluster was recovered from one master, a backup or a snapshot",
    timeline: ({ lostSinceMs }) =>
      lostSinceMs === undefined ? clusterChange() : { ...failure, detail: "the most recent changes may be lost" },
  }),
  defineEvent("rollbackNoted", {
    ...unannounced,
    audit: "none",
    evolve: evolveRollbackNoted,
    describe: ({ evidence }) => describeRollback(evidence).title,
    timeline: ({ evidence }) =>
      isCopiedFolder(evidence) ? clusterChange() : { ...failure, detail: describeRollback(evidence).cause },
  }),
  defineEvent("trashRetentionChanged", {
    ...unannounced,
    audit: audited("setting.changed", { what: "trash", details: ["days"] }),
    evolve: evolveTrashRetention,
    describe: ({ days }) => `Deleted files now stay in the trash ${trashPeriodText(days)}`,
    timeline: clusterChange,
  }),
  defineEvent("retentionLimitChanged", {
    ...unannounced,
    audit: audited("setting.changed", { what: "max_retention", details: ["days"] }),
    evolve: evolveRetentionLimitChanged,
    describe: ({ days }) => `The maximum retention of Object Lock is now ${days === 1 ? "1 day" : `${days} days`}`,
    timeline: clusterChange,
  }),
  defineEvent("featureLevelRaised", {
    ...unannounced,
    audit: "none",
    evolve: evolveFeatureLevelRaised,
    describe: () => "New features were enabled (feature level raised)",
  }),
  defineEvent("timeNoted", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { restedMs }, context) => noteTime(tables, context, restedMs),
    describe: () => "The time was recorded, so that a jump of the clock can be detected",
  }),
];

function trashPeriodText(days: number): string {
  if (days === 0) return "until it is emptied";
  return days === 1 ? "for a day" : `for ${days} days`;
}
