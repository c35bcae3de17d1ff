import type { Defect } from "@holdfast/tests-defects";

const file = "packages/domain/src";

/** Mistakes in applying lifecycle rules, with the violation that `playLifecycle` must report. */
export const lifecycleDefects: readonly (Defect & { readonly violation: RegExp })[] = [
  {
    name: "lifecycleCountsJumps",
    patches: [{ file: `${file}/kernel/time-record.ts`, find: "lengthMs > stepMsMax", replace: "false" }],
    violation: /after a jump of the clocks, 1 files remain/,
  },
];
