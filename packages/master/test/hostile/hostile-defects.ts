import type { Defect } from "@holdfast/tests-defects";

const files = "packages/master/src/domain/files";

/** Faults that hostile accounts could once exploit. `hostile-accounts.defect.test.ts` must find each of them. */
export const hostileDefects: readonly Defect[] = [
  {
    name: "moveIgnoresSubtreeHeight",
    patches: [
      {
        file: `${files}/changes/move.ts`,
        find: "checkSubtreeFits(tables, source, parent)",
        replace: "undefined",
      },
    ],
  },
  {
    name: "moveDropsOldSource",
    patches: [
      {
        file: `${files}/changes/transient-entries.ts`,
        find: "atMs - createdAtMs <= saveDurationMsMax",
        replace: "true",
      },
    ],
  },
];
