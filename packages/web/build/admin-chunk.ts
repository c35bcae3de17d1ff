import type { Rolldown } from "vite";

const firstView = /\/features\/admin\/(frame\/admin-layout|overview\/overview-page)\.tsx$/;
const adminOnly = /\/features\/admin\/|\?admin$/;

/**
 * Puts the Admin pages' own code that their frame and overview import into one file. The other Admin pages share parts of
 * it, which would otherwise make thirty small files that load six at a time.
 */
export const adminChunk: Rolldown.CodeSplittingGroup = {
  name(moduleId, context) {
    if (!adminOnly.test(moduleId)) return null;
    const importers = new Set([moduleId]);
    for (const id of importers) {
      if (firstView.test(id)) return "admin";
      for (const importer of context.getModuleInfo(id)?.importers ?? []) importers.add(importer);
    }
    return null;
  },
  // What the Drive uses too stays in files of its own.
  includeDependenciesRecursively: false,
};
