// The launcher loads this into every process (ADR 21). A program whose bundle is up to date is started from it, in half the
// time that its hundreds of modules take; any other from its sources. Plain JavaScript, because Node 20 loads it too.
import module from "node:module";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

// An `import` would read all of its exports, and so load Node's streams.
const fs = module.createRequire(import.meta.url)("node:fs");

/** Of the repository. */
export const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));

const roles = ["master", "chunkserver", "gateway"];
const sourceOf = (name) =>
  path.join(root, "packages", name === "recovery" ? "master/src/recovery" : `${name}/src`, "main.ts");

/**
 * The programs that are started often, with the folders of their bundles. `embedded` are those that it may import and
 * run in its own process: they are in its bundle, so that no module is loaded twice. With `leavesLibraries` those of its
 * own package stay where they are, beside their native code and WebAssembly.
 */
export const programs = [...roles, "cli", "supervisor", "recovery", "previews"].map((name) => ({
  source: sourceOf(name),
  leavesLibraries: name === "previews",
  embedded: name === "supervisor" ? roles.map(sourceOf) : [],
  folder: path.join(root, "node_modules/.cache/bundles", name),
}));

/** Changes whenever the file does. */
export function stampOf(file) {
  const { ctimeMs, size } = fs.statSync(file);
  return `${ctimeMs} ${size}`;
}

/**
 * The names in a program's folder: all `files` of its bundle, and its `entries` by the paths of their sources in the
 * repository. Undefined if there is no bundle, or any source has changed since.
 */
export function freshBundle({ source, folder }) {
  try {
    const { entries, files, stamps } = JSON.parse(fs.readFileSync(path.join(folder, "manifest.json"), "utf8"));
    // An image can't make bundles. Its sources never change, but copying them has changed their stamps.
    const isImage = !fs.existsSync(path.join(root, "tools/make-bundles.mjs"));
    const isUnchanged = ([file, stamp]) => stampOf(`${root}/${file}`) === stamp;
    const isFresh = path.relative(root, source) in stamps && (isImage || Object.entries(stamps).every(isUnchanged));
    return isFresh ? { entries, files } : undefined;
  } catch {
    return undefined;
  }
}

const program = programs.find(({ source }) => source === process.argv[1]);
// Debuggers, profilers and planted defects need the sources.
const isExamined = process.execArgv.some((flag) => /^--(import|inspect|cpu-prof)/.test(flag));
const bundle = program === undefined || isExamined ? undefined : freshBundle(program);
if (bundle !== undefined) {
  const files = new Map(
    Object.entries(bundle.entries).map(([source, file]) => [pathToFileURL(path.join(root, source)).href, file]),
  );
  const folderUrl = `${pathToFileURL(program.folder).href}/`;
  const hooks = module.registerHooks({
    resolve(specifier, context, next) {
      if (program.leavesLibraries && context.parentURL?.startsWith(folderUrl) && !specifier.startsWith("."))
        return next(specifier, { ...context, parentURL: pathToFileURL(program.source).href });
      const file = files.get(specifier);
      if (file === undefined) return next(specifier, context);
      if (program.embedded.length === 0 && !program.leavesLibraries) hooks.deregister();
      return { url: pathToFileURL(path.join(program.folder, file)).href, format: "module", shortCircuit: true };
    },
  });
}
