import { readFileSync } from "node:fs";
import path from "node:path";
import { isSystemError } from "@holdfast/base";

const root = path.resolve(import.meta.dirname, "../../../..");

/** The version of this checkout, such as "0.1.0+109f669f"; without Git's files, "0.1.0". */
export function readVersion(): string {
  const { version } = JSON.parse(read("package.json")) as { readonly version: string };
  const head = read(".git/HEAD").trim().replace("ref: ", "");
  // A branch's commit is in a file of its own, or else at the start of its line in `packed-refs`.
  const packed = read(".git/packed-refs")
    .split("\n")
    .find((line) => line.endsWith(` ${head}`));
  const isDetached = !head.startsWith("refs/");
  const commit = isDetached ? head : read(`.git/${head}`) || (packed ?? "");
  return commit === "" ? version : `${version}+${commit.slice(0, 8)}`;
}

/** Returns the content of a file in the checkout, or an empty string if it cannot be read. */
function read(name: string): string {
  try {
    return readFileSync(path.join(root, name), "utf8");
  } catch (error) {
    // Git's files are missing in a release, and may be unreadable for a service's user.
    if (isSystemError(error)) return "";
    throw error;
  }
}
