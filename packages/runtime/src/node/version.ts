import { readFileSync } from "node:fs";
import path from "node:path";
import { isSystemError } from "@holdfast/base";
import { installation } from "./installation.ts";

const root = path.resolve(import.meta.dirname, "../../../..");

/** Identifies a build. `npm run release` writes these fields to `release.json`. */
interface Build {
  readonly version: string;
  /** The commit hash, or an empty string if it is unknown. */
  readonly commit: string;
  /** Set if a release was built with changes that were not committed. */
  readonly isModified?: boolean;
}

/** Returns the version of this release or checkout, such as "0.1.0+109f669f". An unknown commit is omitted. */
export function readVersion(): string {
  const build = installation() === "release" ? readJson("release.json") : readCheckout();
  if (build.commit === "") return build.version;
  return `${build.version}+${build.commit.slice(0, 8)}${build.isModified === true ? ".modified" : ""}`;
}

function readJson(name: string): Build {
  return JSON.parse(readFileSync(path.join(root, name), "utf8")) as Build;
}

function readCheckout(): Build {
  const { version } = readJson("package.json");
  const head = readGitFile("HEAD").trim().replace("ref: ", "");
  // Git stores a branch's commit either in a separate file, or at the start of the branch's line in `packed-refs`.
  const packed = readGitFile("packed-refs")
    .split("\n")
    .find((line) => line.endsWith(` ${head}`));
  const isDetached = !head.startsWith("refs/");
  const commit = isDetached ? head : readGitFile(head) || (packed ?? "");
  return { version, commit };
}

/** Returns the content of a file in the `.git` folder, or an empty string if it cannot be read. */
function readGitFile(name: string): string {
  try {
    return readFileSync(path.join(root, ".git", name), "utf8");
  } catch (error) {
    // Git's files may be missing, or unreadable for a service's user.
    if (isSystemError(error)) return "";
    throw error;
  }
}
