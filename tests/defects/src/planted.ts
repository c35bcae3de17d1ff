export type { Defect, Patch } from "./patch.ts";

/** Names of the defects whose patches were applied when the modules were loaded. */
const plantable = new Set<string>();
const planted = new Set<string>();

/**
 * Makes these defects available to `withPlanted`. Patched code calls a global function to find out which defects are
 * currently planted.
 */
export function makePlantable(names: readonly string[]): void {
  for (const name of names) plantable.add(name);
  Object.assign(globalThis, { isPlanted: (name: string): boolean => planted.has(name) });
}

/**
 * Plants a defect for the duration of `run`. It does not support concurrent runs in one process. Throws if the defect's
 * patches were not applied.
 */
export async function withPlanted<T>(defect: string, run: () => T | Promise<T>): Promise<T> {
  if (!plantable.has(defect)) {
    throw new Error(`There is no defect "${defect}", or node ran without --import tests/defects/src/load.ts.`);
  }
  planted.add(defect);
  try {
    return await run();
  } finally {
    planted.delete(defect);
  }
}
