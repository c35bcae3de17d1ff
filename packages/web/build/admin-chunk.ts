import type { Plugin, Rolldown } from "vite";

const firstView = /\/features\/admin\/(frame\/admin-layout|overview\/overview-page)\.tsx$/;
const adminOnly = /\/features\/admin\/|\?admin$/;

/**
 * Creates a single bundle from the admin code that is imported by the Admin layout and overview. Other Admin pages
 * share parts of that code, so the bundler would otherwise split it into thirty small files, and browsers load only six
 * files at a time.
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
  // Modules that the rest of the web app also uses stay in their own files.
  includeDependenciesRecursively: false,
};

/**
 * Bundles the icons that the first view does not need, together with the tiny modules that the Admin overview shares
 * with other pages. Otherwise, each of these modules would become a separate file, or would end up in a file that
 * imports `adminChunk`.
 */
export const smallModulesChunk: Rolldown.CodeSplittingGroup = {
  name: "small-modules",
  test: /\/lucide-react\/.*\/icons\/|\/src\/(disk-use|list-words|plain|lib\/random|ui\/failure-toast|lib\/own-path|features\/security\/app-password-uses)\.ts$/,
};

/** Lists the files that `adminChunk` needs in index.html. On Admin pages, public/theme.js preloads them. */
export function adminPreloads(): Plugin {
  return {
    name: "admin-preloads",
    transformIndexHtml(html, { bundle = {} }) {
      const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
      const needed = new Set(chunks.filter(({ name }) => name === "admin"));
      for (const { imports } of needed)
        for (const chunk of chunks) if (imports.includes(chunk.fileName)) needed.add(chunk);
      const names = [...needed]
        .filter(({ fileName }) => !html.includes(fileName))
        .flatMap(({ fileName, viteMetadata }) => [fileName, ...(viteMetadata?.importedCss ?? [])]);
      return html.replace('data-admin-files=""', `data-admin-files="${names.join(" ")}"`);
    },
  };
}

/** Fails the build if files import each other: the file that runs first would see undefined imports. */
export function withoutImportCycles(): Plugin {
  return {
    name: "without-import-cycles",
    generateBundle(_options, bundle) {
      const importsOf = (name: string) => (bundle[name]?.type === "chunk" ? bundle[name].imports : []);
      for (const name of Object.keys(bundle)) {
        const reached = new Set(importsOf(name));
        for (const other of reached) for (const next of importsOf(other)) reached.add(next);
        if (reached.has(name)) this.error(`${name} imports itself through other files. See build/admin-chunk.ts.`);
      }
    },
  };
}
