// Chooses the files of a release's `app/` folder, which is laid out like the repository.
import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../run-steps.ts";
import type { Architecture } from "./downloads.ts";
import { copiesOf, copyOf, fileWith, linkTo, listFiles, ReleaseError, type ReleaseFile } from "./files.ts";
import { type Library, linksFolderOf, type OwnPackage, withDependencies } from "./libraries.ts";

const bundlesFolder = "node_modules/.cache/bundles";

/** The files in `src/` that only tests and contributors need. */
const developmentFiles = /\.(test|contract)\.ts$|\.(md|log)$|(^|\/)(testing|sim|contract|__snapshots__)\/|(^|\/)\./;

/** The files that no library loads when it runs: TypeScript, source maps, documentation and hidden files. */
const unusedInEveryLibrary = /\.([cm]?ts|map|md)$|(^|\/)\./;

/** Returns the large files that Holdfast never loads from a library, such as builds for browsers or other systems. */
function unusedFilesOf(name: string, architecture: Architecture): RegExp | undefined {
  const patterns: Readonly<Record<string, RegExp>> = {
    "@e965/xlsx": /^(xlsx\.js|dist\/xlsx\.)/,
    "@hyzyla/pdfium": /base64|worker|browser|cdn/,
    // The folder x64 has a build with 64-bit memory addresses. It has nothing to do with the processor.
    "@imagemagick/magick-wasm": /^dist\/(x64\/|index\.umd)/,
    "@jsquash/jxl": /^codec\/enc\//,
    "classic-level": new RegExp(`^(deps|build)/|^prebuilds/(?!linux-${architecture}/)|musl`),
    "libheif-js": /^libheif\/|^libheif-wasm\/libheif(\.js|\.wasm|-bundle\.mjs)$/,
    mediabunny: /^dist\/bundles\//,
  };
  return patterns[name];
}

function libraryFiles(library: Library, architecture: Architecture): readonly ReleaseFile[] {
  const unused = unusedFilesOf(library.name, architecture);
  if (unused !== undefined && !listFiles(library.folder).some((name) => unused.test(name)))
    throw new ReleaseError(`${library.name} has no files that match ${unused}. Update tools/release/app-files.ts.`);
  const isWanted = (name: string): boolean => !unusedInEveryLibrary.test(name) && unused?.test(name) !== true;
  return [
    ...copiesOf(library.folder, library.place, isWanted),
    ...[...library.dependencies].map(([name, { place }]) => linkTo(place, `${linksFolderOf(library)}/${name}`)),
  ];
}

/** Returns the current files of the programs' bundles (ADR 21). */
function bundleFiles(): readonly ReleaseFile[] {
  const manifests = listFiles(path.join(root, bundlesFolder)).filter((name) => name.endsWith("/manifest.json"));
  return manifests.flatMap((manifest) => {
    const folder = `${bundlesFolder}/${path.dirname(manifest)}`;
    const text = readFileSync(path.join(root, bundlesFolder, manifest), "utf8");
    // The manifest's other field has the times of the source files, which differ in every checkout.
    const { entries, files } = JSON.parse(text) as { readonly entries: unknown; readonly files: readonly string[] };
    return [
      fileWith(JSON.stringify({ entries, files }), `${folder}/manifest.json`),
      ...files.map((name) => copyOf(path.join(root, folder, name), `${folder}/${name}`)),
    ];
  });
}

/**
 * Returns the names of the packages that bundled code may load when it runs. It finds `from "name"` and any call such as
 * `require("name/file")`, as well as paths through `node_modules`. It may return additional words.
 */
export function namesLoadedBy(code: string): ReadonlySet<string> {
  const found = code.matchAll(/(?:\bfrom |\bimport |\()"(?:[^"\n]*\/node_modules\/)?((?:@[\w.-]+\/)?[\w.-]+)["/]/g);
  return new Set([...found].map(([, name = ""]) => name));
}

function ownFiles({ name, ownDependencies, libraries }: OwnPackage, loaded: ReadonlySet<string>): ReleaseFile[] {
  const place = `packages/${name}`;
  return [
    copyOf(path.join(root, place, "package.json"), `${place}/package.json`),
    ...copiesOf(path.join(root, place, "src"), `${place}/src`, (file) => !developmentFiles.test(file)),
    ...ownDependencies.map((each) => linkTo(`packages/${each}`, `${place}/node_modules/@holdfast/${each}`)),
    ...[...libraries]
      .filter(([each]) => loaded.has(each))
      .map(([each, library]) => linkTo(library.place, `${place}/node_modules/${each}`)),
  ];
}

/**
 * Returns the files of `app/` for the given server packages. The web app and the bundles must be up to date. A library
 * that exists only inside the bundles is not copied again. Holdfast's own sources are included, because threads and the
 * search index process run from them.
 */
export function appFiles(packages: readonly OwnPackage[], architecture: Architecture): readonly ReleaseFile[] {
  const bundles = bundleFiles();
  const code = bundles.map((file) => (file.kind === "copy" ? readFileSync(file.source, "utf8") : ""));
  const loaded = namesLoadedBy(code.join("\n"));
  const direct = packages.flatMap(({ libraries }) => [...libraries].filter(([name]) => loaded.has(name)));
  return [
    ...bundles,
    ...packages.flatMap((own) => ownFiles(own, loaded)),
    ...withDependencies(direct.map(([, library]) => library)).flatMap((each) => libraryFiles(each, architecture)),
    ...["package.json", "tools/bundles.mjs"].map((name) => copyOf(path.join(root, name), name)),
    ...copiesOf(path.join(root, "packages/i18n/locales"), "packages/i18n/locales"),
    ...copiesOf(path.join(root, "packages/web/dist"), "packages/web/dist", (name) => name !== "source.sha256"),
  ];
}
