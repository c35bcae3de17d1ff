import type { Defect } from "@holdfast/tests-defects";

/** Defects that only chaos tests look for (`--plant`). */
export const chaosDefects: readonly Defect[] = [
  {
    // A node of an ordered set is modified in place instead of being copied.
    name: "orderEditedInPlace",
    patches: [{ file: "packages/domain/src/store/ordered-node.ts", find: "new Uint8Array(node)", replace: "node" }],
  },
];
