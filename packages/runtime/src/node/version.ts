import { readFileSync } from "node:fs";
import path from "node:path";
import { isSystemError } from "@holdfast/base";

const root = path.resolve(import.meta.dirname, "../../../..");

/**
 * Returns the version of this checkout, such as "0.1.0+109f669f". The commit is omitted if Git's files are not
 * available.
 */
export function readVersion(): string {
  const { version } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as { readonly version: string };
  const head = readGitFile("HEAD").trim().replace("ref: ", "");
  // Git stores a branch's commit either in a separate file, or at the start of the branch's line in `packed-refs`.
  const packed = readGitFile("packed-refs")
    .split("\n")
    .find((line) => line.endsWith(` ${head}`));
  const isDetached = !head.startsWith("refs/");
  const commit = isDetached ? head : readGitFile(head) || (packed ?? "");
  return commit === "" ? version : `${version}+${commit.slice(0, 8)}`;
}

/** Returns the content of a file in the `.git` folder, or an empty string if it cannot be read. */
function readGitFile(name: string): string {
  try {
    return readFileSync(path.join(root, ".git", name), "utf8");
  } catch (error) {
    // Git's files are missing in a release, and may be unreadable for a service's user.
    if (isSystemError(error)) return "";
    throw error;
  }
}
