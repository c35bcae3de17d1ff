// Makes the bundles that bundles.mjs starts programs from.
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "rolldown";
import { freshBundle, programs, stampOf } from "./bundles.mjs";

/** These find native code or data beside their own files. */
const leftInPlace = /^(level|sharp|@node-rs\/crc32)$/;

/** Lets our modules find files and packages from where their sources are, and notes which ones were read. */
function asFromSources(stamps) {
  return {
    name: "as-from-sources",
    resolveId: {
      filter: { id: leftInPlace },
      async handler(name, importer) {
        return { id: pathToFileURL((await this.resolve(name, importer)).id).href, external: true };
      },
    },
    transform(code, file) {
      if (file.includes("node_modules") || !path.isAbsolute(file)) return undefined;
      stamps[file] = stampOf(file);
      return code
        .replaceAll("import.meta.dirname", () => JSON.stringify(path.dirname(file)))
        .replaceAll("import.meta.url", () => JSON.stringify(pathToFileURL(file).href));
    },
  };
}

/**
 * An `import` of `node:http` reads all of its exports, and three of them load Node's whole fetch client: 70 ms of
 * processor time for every process (Node 26.10). A `require` leaves them alone.
 */
const httpWithoutFetch = {
  name: "http-without-fetch",
  resolveId: { filter: { id: /^(node:)?http$/ }, handler: () => "\0http.cjs" },
  load: {
    filter: { id: /http\.cjs$/ },
    handler: (id) => (id === "\0http.cjs" ? 'module.exports = process.getBuiltinModule("node:http");' : undefined),
  },
};

/** Other processes may be reading or making the same file. */
function writeAtomically(file, text) {
  writeFileSync(`${file}.${process.pid}`, text);
  renameSync(`${file}.${process.pid}`, file);
}

for (const { source, embedded, folder } of programs.filter((program) => freshBundle(program) === undefined)) {
  const others = [import.meta.filename, path.join(import.meta.dirname, "../pnpm-lock.yaml")];
  const stamps = Object.fromEntries(others.map((file) => [file, stampOf(file)]));
  const { output } = await build({
    input: [source, ...embedded],
    platform: "node",
    plugins: [asFromSources(stamps), httpWithoutFetch],
    preserveEntrySignatures: embedded.length === 0 ? false : "allow-extension",
    write: false,
    logLevel: "silent",
    // Older files stay, because a running process may load them later.
    output: { entryFileNames: "[name]-[hash].mjs", chunkFileNames: "[name]-[hash].mjs" },
  });
  if (output.some(({ code }) => code.includes("import.meta.resolve(")))
    throw new Error(
      `${source} reaches import.meta.resolve, which a bundle would answer from its own place; use createRequire`,
    );
  mkdirSync(folder, { recursive: true });
  for (const { fileName, code } of output) writeAtomically(path.join(folder, fileName), code);
  const entries = Object.fromEntries(
    output.filter(({ isEntry }) => isEntry).map(({ facadeModuleId, fileName }) => [facadeModuleId, fileName]),
  );
  writeAtomically(path.join(folder, "manifest.json"), JSON.stringify({ entries, stamps }));
}
