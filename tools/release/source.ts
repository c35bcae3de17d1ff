import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../run-steps.ts";
import { ReleaseError } from "./files.ts";

/** Identifies the sources of a release. */
export interface Source {
  readonly version: string;
  /** The full commit hash, or an empty string if it is unknown. */
  readonly commit: string;
  /** Whether the checkout has changes that are not committed. */
  readonly isModified: boolean;
  /** The time of every file in the release, in seconds since 1970. */
  readonly timeSeconds: number;
}

function git(...words: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync("git", words, { cwd: root, encoding: "utf8" });
  if (status === 0) return stdout.trim();
  throw new ReleaseError(
    `Git could not identify the sources (${error?.message ?? stderr.trim()}). Build from a clone, or name the commit with --commit.`,
  );
}

/**
 * Describes this checkout. The time is `SOURCE_DATE_EPOCH` if that is set, and otherwise the time of the commit.
 * `givenCommit` is for sources without a Git repository, whose time defaults to 0.
 */
export function readSource(givenCommit?: string): Source {
  const { version } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as { readonly version: string };
  const isClone = givenCommit === undefined;
  const commit = givenCommit ?? git("rev-parse", "HEAD");
  if (!/^([\da-f]{40,64})?$/.test(commit)) throw new ReleaseError(`"${commit}" is not a full commit hash.`);
  const time =
    process.env["SOURCE_DATE_EPOCH"] ?? (isClone ? git("log", "-1", "--no-show-signature", "--format=%ct") : "0");
  if (!/^\d{1,10}$/.test(time))
    throw new ReleaseError(`SOURCE_DATE_EPOCH must be a number of seconds since 1970, but it is "${time}".`);
  const isModified = isClone && git("status", "--porcelain", "--untracked-files=normal") !== "";
  return { version, commit, isModified, timeSeconds: Number(time) };
}
