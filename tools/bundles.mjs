// The launcher loads this into every process (ADR 21). A program whose bundle is up to date is started from it, in half the
// time that its hundreds of modules take; any other from its sources. Plain JavaScript, because Node 20 loads it too.
import fs from "node:fs";
import module from "node:module";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));

/** The programs that are started often, with the folders of their bundles. */
export const programs = ["master", "chunkserver", "gateway", "cli"].map((name) => ({
  source: path.join(root, "packages", name, "src/main.ts"),
  folder: path.join(root, "node_modules/.cache/bundles", name),
}));

/** Changes whenever the file does. */
export function stampOf(file) {
  const { ctimeMs, size } = fs.statSync(file);
  return `${ctimeMs} ${size}`;
}

/** The path of a program's bundle; undefined if there is none, or any of its sources has changed since. */
export function freshBundle({ source, folder }) {
  try {
    const { entry, stamps } = JSON.parse(fs.readFileSync(path.join(folder, "manifest.json"), "utf8"));
    const isFresh = source in stamps && Object.entries(stamps).every(([file, stamp]) => stampOf(file) === stamp);
    return isFresh ? path.join(folder, entry) : undefined;
  } catch {
    return undefined;
  }
}

const program = programs.find(({ source }) => source === process.argv[1]);
// Debuggers, profilers and planted defects need the sources.
const isExamined = process.execArgv.some((flag) => /^--(import|inspect|cpu-prof)/.test(flag));
const bundle = program === undefined || isExamined ? undefined : freshBundle(program);
if (bundle !== undefined) {
  const hooks = module.registerHooks({
    resolve(specifier, context, next) {
      if (specifier !== pathToFileURL(program.source).href) return next(specifier, context);
      hooks.deregister();
      return { url: pathToFileURL(bundle).href, format: "module", shortCircuit: true };
    },
  });
}
