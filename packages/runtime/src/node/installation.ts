import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import { commandNamesOf, quoteForShell, type CommandNames, type Installation } from "@holdfast/base";

/** The root of the checkout, or the folder `app` of a release. */
const root = path.resolve(import.meta.dirname, "../../../..");

/** The script that runs a release. It does not exist in a checkout. */
export const releaseProgram = path.resolve(root, "../bin/holdfast");

/** Returns how this copy of Holdfast was installed. Only a release contains `release.json`. */
export function installation(): Installation {
  return existsSync(path.join(root, "release.json")) ? "release" : "checkout";
}

/**
 * Returns the commands that run this copy of Holdfast on this machine. A release that is not in `PATH`, such as a
 * tarball that was only unpacked, is named by its full path.
 */
export function installedCommands(): CommandNames {
  const first = (process.env["PATH"] ?? "")
    .split(path.delimiter)
    .map((folder) => path.join(folder, "holdfast"))
    .find((file) => existsSync(file));
  const isInPath = first !== undefined && realpathSync(first) === releaseProgram;
  return commandNamesOf(installation(), isInPath ? undefined : quoteForShell(releaseProgram));
}
