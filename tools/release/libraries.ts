// Works out which npm packages a release contains, by following the installed packages and the lock file.
import { existsSync, readFileSync, realpathSync } from "node:fs";
import path from "node:path";
import { root } from "../run-steps.ts";
import { type Architecture, downloadPackage, type PinnedPackage } from "./downloads.ts";
import { ReleaseError } from "./files.ts";

/** The fields of a `package.json` that a release needs. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name?: string };
  /** Maps names that start with `#` to files or to other packages. */
  readonly imports?: unknown;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

/** A package from the npm registry. */
export interface Library extends PinnedPackage {
  readonly manifest: Manifest;
  /** The absolute path of its files on this machine. */
  readonly folder: string;
  /** Its path in pnpm's layout, relative to the repository. */
  readonly place: string;
  /** Its dependencies, by the name under which it imports them. */
  readonly dependencies: ReadonlyMap<string, Library>;
}

/** One of Holdfast's own packages. */
export interface OwnPackage {
  /** The name of its folder in `packages/`. */
  readonly name: string;
  /** The folder names of the other Holdfast packages that it depends on. */
  readonly ownDependencies: readonly string[];
  readonly libraries: ReadonlyMap<string, Library>;
}

interface LockedPackage {
  readonly integrity: string;
  /** The values of `cpu`, `os` and `libc`, for packages that run only on some platforms. */
  readonly platform: ReadonlyMap<string, readonly string[]>;
}

const ownScope = "@holdfast/";

/** Reads the `packages` section of a pnpm lock file. The keys have the form `name@version`. */
export function parseLockFile(text: string): ReadonlyMap<string, LockedPackage> {
  const entries = text.matchAll(/^ {2}'?([^\s']+)'?:\n {4}resolution: \{integrity: ([^\s,}]+).*\n((?: {4}.*\n)*)/gm);
  return new Map(
    [...entries].map(([, key = "", integrity = "", details = ""]) => {
      const limits = [...details.matchAll(/^ {4}(cpu|os|libc): \[(.*)\]/gm)];
      const platform = new Map(limits.map(([, field = "", values = ""]) => [field, values.split(", ")]));
      return [key, { integrity, platform }];
    }),
  );
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8")) as Manifest;
}

/** Returns the `node_modules` folder in which pnpm keeps a library together with the links to its dependencies. */
export function linksFolderOf({ place, name }: Pick<Library, "place" | "name">): string {
  return place.slice(0, -`/${name}`.length);
}

/** Returns the given libraries with their direct and indirect dependencies, sorted by name and version. */
export function withDependencies(libraries: Iterable<Library>): readonly Library[] {
  const found = new Set(libraries);
  for (const library of found) for (const dependency of library.dependencies.values()) found.add(dependency);
  const keyOf = ({ name, version, place }: Library): string => `${name} ${version} ${place}`;
  return [...found].sort((left, right) => (keyOf(left) < keyOf(right) ? -1 : 1));
}

/** The production dependencies as they would be installed on Linux with glibc, for one architecture. */
export class DependencyGraph {
  readonly #target: Readonly<Record<string, string>>;
  readonly #lockFile = readFileSync(path.join(root, "pnpm-lock.yaml"), "utf8");
  readonly #locked = parseLockFile(this.#lockFile);
  readonly #byPlace = new Map<string, Library>();

  constructor(architecture: Architecture) {
    this.#target = { cpu: architecture, os: "linux", libc: "glibc" };
  }

  /** Describes one of Holdfast's packages. Native libraries for another platform are downloaded. */
  ownPackage(name: string): OwnPackage {
    const names = Object.keys(readManifest(path.join(root, "packages", name)).dependencies ?? {});
    const libraryNames = names.filter((each) => !each.startsWith(ownScope));
    return {
      name,
      ownDependencies: names.filter((each) => each.startsWith(ownScope)).map((each) => each.slice(ownScope.length)),
      libraries: new Map(libraryNames.map((each) => [each, this.installed(`packages/${name}/node_modules/${each}`)])),
    };
  }

  /** Describes the library behind a link, whose path is relative to the repository. */
  installed(link: string): Library {
    const folder = realpathSync(path.join(root, link));
    return this.#library(path.relative(root, folder), folder);
  }

  #library(place: string, folder: string): Library {
    const known = this.#byPlace.get(place);
    if (known !== undefined) return known;
    const manifest = readManifest(folder);
    const { name, version } = manifest;
    const integrity = this.#locked.get(`${name}@${version}`)?.integrity;
    if (integrity === undefined)
      throw new ReleaseError(`${name}@${version} is not in pnpm-lock.yaml. Delete node_modules, and try again.`);
    const dependencies = new Map<string, Library>();
    const library = { name, version, integrity, manifest, folder, place, dependencies };
    this.#byPlace.set(place, library);
    const wanted = { ...manifest.peerDependencies, ...manifest.dependencies, ...manifest.optionalDependencies };
    for (const [each, range] of Object.entries(wanted)) {
      const dependency = this.#dependency(library, each, range);
      if (dependency !== undefined) dependencies.set(each, dependency);
    }
    return library;
  }

  /** Returns undefined for type declarations, for packages of other platforms, and for unused or removed packages. */
  #dependency(parent: Library, name: string, range: string): Library | undefined {
    const isRemovedByOverride = this.#lockFile.includes(`\n  ${parent.name}>${name}: '-'\n`);
    if (name.startsWith("@types/") || isRemovedByOverride) return undefined;
    // Libraries name the exact version of their native packages.
    const locked = this.#locked.get(`${name}@${range}`);
    if (locked === undefined || locked.platform.size === 0) {
      const link = `${linksFolderOf(parent)}/${name}`;
      if (existsSync(path.join(root, link))) return this.installed(link);
      if (parent.manifest.dependencies?.[name] === undefined || name in (parent.manifest.optionalDependencies ?? {}))
        return undefined;
      throw new ReleaseError(
        `${parent.name} needs ${name}, which is not installed. Delete node_modules, and try again.`,
      );
    }
    if (![...locked.platform].every(([field, values]) => values.includes(this.#target[field] ?? ""))) return undefined;
    const place = `node_modules/.pnpm/${name.replace("/", "+")}@${range}/node_modules/${name}`;
    const folder = path.join(root, place);
    const { integrity } = locked;
    return this.#library(place, existsSync(folder) ? folder : downloadPackage({ name, version: range, integrity }));
  }
}
