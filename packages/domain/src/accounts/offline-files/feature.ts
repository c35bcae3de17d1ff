import { featureLevels } from "@holdfast/base";
import { GetOfflinePolicyResponseSchema } from "@holdfast/proto/master/v1/users";
import { messageOf } from "@holdfast/proto/plain";
import { audited } from "../../kernel/audit.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { clusterChange, defineCommand, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { decided, unchanged } from "../../kernel/refusals.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import type { TableReader } from "../../store/tables.ts";
import { areOfflineFilesOff, offlinePolicyTable } from "./policy.ts";

/** Browsers erase their offline files when they meet a gateway of 0.2.0, so the feature waits for the upgrade to end. */
function areOfflineFilesAllowed(tables: TableReader): boolean {
  return hasLevel(tables, featureLevels.second) && !areOfflineFilesOff(tables);
}

/** The setting that turns offline files in the web app off (ADR 163). */
export const offlineFilesFeature = [
  defineCommand("setOfflinePolicy", {
    since: "second",
    onFullDisk: "allow",
    identify: ({ isOff }) => [isOff],
    access: permittedByGateway,
    decide: (tables, { isOff }) =>
      isOff === areOfflineFilesOff(tables) ? unchanged : decided({ kind: "offlinePolicySet", isOff }),
  }),

  defineEvent("offlinePolicySet", {
    ...unannounced,
    since: "second",
    audit: audited("setting.changed", { what: "offline_files", details: ["isOff"] }),
    evolve: (tables, { isOff }) => tables.set(offlinePolicyTable, [], { isOff }),
    describe: ({ isOff }) => `Offline files are now turned ${isOff ? "off" : "on"}`,
    timeline: clusterChange,
  }),

  defineQuery("getOfflinePolicy", {
    access: permittedByGateway,
    answer: (tables) => messageOf(GetOfflinePolicyResponseSchema, { isAllowed: areOfflineFilesAllowed(tables) }),
    files: "none",
  }),
];
