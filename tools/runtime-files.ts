import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { root } from "./run-steps.ts";

/**
 * Prints the files that a container image needs, one path per line relative to the repository: the packages without
 * their tests, their bundles, and their direct and indirect dependencies in `node_modules`. Run it after `npm run
 * build`.
 */
const processes = ["master", "chunkserver", "gateway", "cli", "supervisor"];

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  /** Native modules. Only the modules for this platform are installed. */
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

const found = new Set<string>();
const visited = new Set<string>();

function relative(file: string): string {
  return path.relative(root, file);
}

/** Visits a package and its dependencies. Our packages are in packages/, and all others are in pnpm's store. */
function visit(folder: string): void {
  if (visited.has(folder)) return;
  visited.add(folder);
  const isOurs = folder.startsWith(path.join(root, "packages") + path.sep);
  if (isOurs) {
    found.add(relative(path.join(folder, "package.json")));
    found.add(relative(path.join(folder, "src")));
  } else found.add(relative(folder));
  const manifest = JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8")) as Manifest;
  const { dependencies, peerDependencies, optionalDependencies } = manifest;
  for (const name of Object.keys({ ...dependencies, ...peerDependencies, ...optionalDependencies })) {
    const link = linkOf(folder, name);
    if (link === undefined) continue;
    found.add(relative(link));
    visit(realpathSync(link));
  }
}

/** Returns the path at which Node would find a dependency: inside the package or beside it. */
function linkOf(folder: string, name: string): string | undefined {
  for (let at = folder; at !== path.dirname(at); at = path.dirname(at)) {
    const link = path.join(at, "node_modules", name);
    if (existsSync(link)) return link;
    const sibling = path.basename(at) === "node_modules" ? path.join(at, name) : "";
    if (sibling !== "" && existsSync(sibling)) return sibling;
  }
  return undefined;
}

for (const name of processes) visit(path.join(root, "packages", name));
const page = path.join(root, "packages/web/dist");
if (existsSync(page) && statSync(page).isDirectory() && readdirSync(page).length > 0) found.add(relative(page));
const bundles = path.join(root, "node_modules/.cache/bundles");
for (const name of existsSync(bundles) ? readdirSync(bundles) : []) {
  const manifest = path.join(bundles, name, "manifest.json");
  const { files } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly files: readonly string[] };
  for (const file of ["manifest.json", ...files]) found.add(relative(path.join(bundles, name, file)));
}
found.add("packages/i18n/locales");
found.add("tools/bundles.mjs");
found.add("package.json");
found.add("LICENSE");
// The version is read from these.
for (const name of [".git/HEAD", ".git/packed-refs", ".git/refs/heads"])
  if (existsSync(path.join(root, name))) found.add(name);
process.stdout.write(`${[...found].sort((left, right) => (left < right ? -1 : 1)).join("\n")}\n`);
