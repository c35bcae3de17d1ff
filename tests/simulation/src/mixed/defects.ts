import type { Defect } from "@holdfast/tests-defects";

/** Mistakes that each of the four checks of a mixed run must detect, with the violation that the run must report. */
export const mixedDefects: readonly (Defect & { readonly violation: RegExp })[] = [
  {
    name: "folderRestoreSkipsVersions",
    patches: [
      {
        file: "packages/gateway/src/offsite/work/restore/tasks.ts",
        find: "!request.skipsOlderVersions",
        replace: "false",
      },
    ],
    violation: /loss: .* was restored without one of its versions/,
  },
  {
    name: "ruleExpiresEarly",
    patches: [
      {
        file: "packages/domain/src/changes/objects/expiry-dates.ts",
        find: "Math.ceil(startMs / dayMs)",
        replace: "Math.floor(startMs / dayMs)",
      },
    ],
    violation: /loss: .*records\//,
  },
  {
    name: "ruleIgnoresRetention",
    patches: [
      {
        file: "packages/domain/src/changes/objects/expiry-dates.ts",
        find: "protectionEndOf(version) ?? 0",
        replace: "0",
      },
      {
        // The version is still protected while it is new, so that only the rule deletes it.
        file: "packages/domain/src/s3/objects/judge-object-lock.ts",
        find: "endMs <= dateMs || lineageOf(tables, event.entryId).length === 0",
        replace: "dateMs - (version?.createdAtMs ?? 0) > 86_400_000 || endMs <= dateMs",
      },
    ],
    violation: /loss: .*(locked version \d+ of records|restored without one of its versions)/,
  },
  {
    name: "folderRestoreDropsRestriction",
    patches: [
      {
        file: "packages/gateway/src/offsite/work/restore/owner-files.ts",
        find: "{ spelling, objectMetadata, isFromS3, isImplied, isRestricted }",
        replace: "{ spelling, objectMetadata, isFromS3, isImplied }",
      },
    ],
    violation: /access: \w+ has (read|listed) restored-\d+\/fees/,
  },
  {
    name: "unprotectedChunksUncounted",
    patches: [{ file: "packages/domain/src/cluster/chunks/health.ts", find: "left < wanted", replace: "false" }],
    violation: /health: the leader reports \d+ chunks, 0 unprotected/,
  },
  {
    name: "pruneKeepsData",
    patches: [
      {
        file: "packages/offsite/src/operations/prune.ts",
        find: "await this.#deleteUnusedData()",
        replace: "undefined",
      },
    ],
    violation: /space: the off-site target has/,
  },
  {
    name: "versioningRowStays",
    patches: [
      {
        file: "packages/domain/src/tree/evolve-entries.ts",
        find: "tables.delete(versioningTable, [entryId])",
        replace: "undefined",
      },
    ],
    violation: /space: master-1 has 1 rows in table 4b/,
  },
  {
    name: "nodeTrashNeverEmptied",
    patches: [
      {
        file: "packages/chunkserver/src/store/chunk-trash.ts",
        find: "trashedAtMs + retentionMs() <= clock.monotonicMs()",
        replace: "false",
      },
    ],
    violation: /space: node-\d has \/data\/trash/,
  },
];
