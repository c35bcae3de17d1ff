import type { Defect, Patch } from "@holdfast/tests-defects";

const inMaster = (file: string, find: string, replace: string): Patch => ({
  file: `packages/master/src/${file}`,
  find,
  replace,
});

/**
 * Planted defects that remove checks of the tables and only show in specific situations. The simulator's bank has the
 * remaining defects.
 */
export const tableDefects: readonly Defect[] = [
  {
    name: "absenceUnchecked",
    patches: [
      inMaster("application/checked-store.ts", "value === undefined && expected === undefined", "value === undefined"),
    ],
  },
  {
    name: "digestsUncompared",
    patches: [inMaster("audit/state-auditor.ts", "recentDigests.list()", "[]")],
  },
  {
    name: "oldTablesAccepted",
    patches: [inMaster("application/stored-tables.ts", "appliedIndex >= snapshotFile.index", "true")],
  },
  {
    name: "logOutrunsSnapshot",
    patches: [
      { file: "packages/raft/src/node/raft-node.ts", find: "stateMachine.neededAfterIndex?.()", replace: "undefined" },
    ],
  },
  {
    name: "snapshotUnscrubbed",
    patches: [inMaster("audit/table-upkeep.ts", "tables.snapshotFile.pieces()", "[]")],
  },
];
