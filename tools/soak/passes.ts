import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { root } from "../run-steps.ts";
import type { Pass } from "./schedule.ts";

/** Runs Git in this checkout, and returns its output. */
export function git(words: readonly string[], input = ""): string {
  return execFileSync("git", words, { cwd: root, input, encoding: "utf8", maxBuffer: Infinity }).trim();
}

/** Returns the current commit, followed by a hash of any uncommitted changes and new files. */
export function readRevision(): string {
  const newFiles = git(["ls-files", "--others", "--exclude-standard"]);
  const changes = git(["diff", "--binary", "HEAD"]) + newFiles + git(["hash-object", "--stdin-paths"], newFiles);
  return git(["rev-parse", "HEAD"]) + (changes === "" ? "" : `+${hash("sha256", changes).slice(0, 12)}`);
}

/** Returns the recorded passes. There are none if the file does not exist. */
export function readPasses(file: string): readonly Pass[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Pass[]) : [];
}

/**
 * Records a part's latest result. A failure, which has no `pass`, removes the earlier pass. The file is replaced as a
 * whole, so that an interruption cannot damage it.
 */
export function recordResult(file: string, name: string, pass: Pass | undefined): void {
  const passes = readPasses(file)
    .filter((other) => other.name !== name)
    .concat(pass ?? []);
  writeFileSync(`${file}.partial`, `${JSON.stringify(passes, undefined, 2)}\n`, { flush: true });
  renameSync(`${file}.partial`, file);
}
