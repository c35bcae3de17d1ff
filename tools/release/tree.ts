import { readFileSync } from "node:fs";
import path from "node:path";
import { bulkOptions } from "../../packages/runtime/src/node/bulk-options.ts";
import { root } from "../run-steps.ts";
import { shellFiles } from "../shell-files.ts";
import { appFiles } from "./app-files.ts";
import { libatomicComponent, nodeComponent, packageComponent } from "./components.ts";
import { type Architecture, findNode } from "./downloads.ts";
import { below, copyOf, fileWith, modes, type ReleaseFile } from "./files.ts";
import { DependencyGraph, type OwnPackage, withDependencies } from "./libraries.ts";
import { noticesOf } from "./notices.ts";
import { sbomOf } from "./sbom.ts";
import type { Source } from "./source.ts";

/** The folder in which the Debian package and the container image install the tree, relative to `/`. */
export const installationFolder = "usr/lib/holdfast";

/** The files of a release for one architecture. */
export interface ReleaseTree {
  /** The name of its top folder, such as `holdfast-0.2.0-linux-x64`. */
  readonly name: string;
  readonly source: Source;
  readonly architecture: Architecture;
  readonly files: readonly ReleaseFile[];
  /** The licence notices, which are also one of the files. */
  readonly notices: string;
  /** The software bill of materials, which is also one of the files. */
  readonly sbom: string;
}

/** Returns the packages of the programs, together with the Holdfast packages that they depend on. */
function serverPackages(graph: DependencyGraph): readonly OwnPackage[] {
  const names = new Set(["master", "chunkserver", "gateway", "cli", "supervisor"]);
  const packages: OwnPackage[] = [];
  for (const name of names) {
    const own = graph.ownPackage(name);
    packages.push(own);
    for (const dependency of own.ownDependencies) names.add(dependency);
  }
  return packages;
}

/** Returns `bin/holdfast`. Environment variables that the user has set take precedence over those of `bulkOptions`. */
function startScript(architecture: Architecture): string {
  const variables = Object.entries(bulkOptions.environment).map(([name, value]) => `${name}="\${${name}-${value}}"`);
  return readFileSync(path.join(import.meta.dirname, "holdfast.sh"), "utf8")
    .replaceAll("@PROCESSOR@", { x64: "x86_64", arm64: "aarch64" }[architecture])
    .replace("@SERVER_ENVIRONMENT@", variables.join(" \\\n    "))
    .replace("@SERVER_FLAGS@", bulkOptions.nodeFlags.join(" \\\n    "));
}

/** Lists the files of a release. The web app and the bundles must be up to date. Throws a `ReleaseError`. */
export function planTree(source: Source, architecture: Architecture): ReleaseTree {
  const graph = new DependencyGraph(architecture);
  const packages = serverPackages(graph);
  const node = findNode(architecture);
  const { version, commit, isModified } = source;
  const name = `holdfast-${version}-linux-${architecture}`;
  const direct = [
    ...[...packages, graph.ownPackage("web")].flatMap(({ libraries }) => [...libraries.values()]),
    // The documentation site needs its other libraries only while it is built.
    graph.installed("packages/help/node_modules/minisearch"),
  ];
  // pnpm installs a version more than once if it is used with different peer dependencies.
  const libraries = new Map(withDependencies(direct).map((library) => [library.integrity, library]));
  const libatomic = libatomicComponent();
  const components = [nodeComponent(node), libatomic, ...[...libraries.values()].map(packageComponent)];
  const notices = noticesOf(name, components);
  const directReferences = [node, libatomic, ...direct].map((each) => `${each.name}@${each.version}`);
  const sbom = sbomOf({ name, source }, components, directReferences);
  const files = [
    fileWith(startScript(architecture), "bin/holdfast", modes.executable),
    copyOf(path.join(node.folder, "bin/node"), "lib/node", modes.executable),
    copyOf(path.join(import.meta.dirname, "libatomic", architecture, "libatomic.so.1"), "lib/fallback/libatomic.so.1"),
    fileWith(`${JSON.stringify({ version, commit, ...(isModified && { isModified }) })}\n`, "app/release.json"),
    ...below("app", appFiles(packages, architecture)),
    copyOf(path.join(root, "LICENSE"), "share/doc/LICENSE"),
    fileWith(notices, "share/doc/THIRD-PARTY-NOTICES.txt"),
    // Minifying removes the notices from the web app's scripts, so gateways serve them beside the scripts.
    fileWith(notices, "app/packages/web/dist/third-party-notices.txt"),
    fileWith(sbom, "share/doc/sbom.cdx.json"),
    copyOf(path.join(root, "deploy/debian/holdfast.conf"), "share/doc/holdfast.conf"),
    ...Object.entries(shellFiles()).map(([name, text]) => fileWith(text, `share/${name}`)),
  ];
  return { name, source, architecture, files, notices, sbom };
}
