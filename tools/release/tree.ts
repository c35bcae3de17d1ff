import path from "node:path";
import { root } from "../run-steps.ts";
import { shellFiles } from "../shell-files.ts";
import { appFiles } from "./app-files.ts";
import { type Architecture, findNode } from "./downloads.ts";
import { below, copyOf, fileWith, modes, type ReleaseFile } from "./files.ts";
import { DependencyGraph, type OwnPackage } from "./libraries.ts";
import type { Source } from "./source.ts";

/** The folder in which the Debian package and the container image install the tree, relative to `/`. */
export const installationFolder = "usr/lib/holdfast";

/** The files of a release for one architecture. */
export interface ReleaseTree {
  /** The name of its top folder, such as `holdfast-0.1.0-linux-x64`. */
  readonly name: string;
  readonly source: Source;
  readonly architecture: Architecture;
  readonly files: readonly ReleaseFile[];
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

/** Lists the files of a release. The web app and the bundles must be up to date. Throws a `ReleaseError`. */
export function planTree(source: Source, architecture: Architecture): ReleaseTree {
  const graph = new DependencyGraph(architecture);
  const packages = serverPackages(graph);
  const node = findNode(architecture);
  const { version, commit, isModified } = source;
  const files = [
    copyOf(path.join(import.meta.dirname, "holdfast.sh"), "bin/holdfast", modes.executable),
    copyOf(path.join(node.folder, "bin/node"), "lib/node", modes.executable),
    fileWith(`${JSON.stringify({ version, commit, ...(isModified && { isModified }) })}\n`, "app/release.json"),
    ...below("app", appFiles(packages, architecture)),
    copyOf(path.join(root, "LICENSE"), "share/doc/LICENSE"),
    copyOf(path.join(root, "deploy/debian/holdfast.conf"), "share/doc/holdfast.conf"),
    ...Object.entries(shellFiles()).map(([name, text]) => fileWith(text, `share/${name}`)),
  ];
  return { name: `holdfast-${version}-linux-${architecture}`, source, architecture, files };
}
