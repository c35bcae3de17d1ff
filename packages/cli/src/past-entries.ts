/** Lets `ls` and `get` read files as they were at an earlier time, and says where the content differs from that time. */
import type { Entry } from "@holdfast/proto/model/v1/model";
import { isoTime } from "./output.ts";
import { openSession, type Session } from "./session.ts";
import { pastTime } from "./time-value.ts";
import { FinalError } from "./transfer/retry.ts";

/** The `--at` option. */
export const atOption = { value: pastTime, help: "use the files as they were at this time" } as const;

/** Explains that the exact version of a file is no longer stored. */
export const earlierVersionMessage = "The version from that time may have been deleted, so this is an earlier version.";

/** Opens a session that reads the files as they were at `atMs`, or the current files if `atMs` is undefined. */
export async function openSessionAt(atMs: number | undefined): Promise<Session> {
  const session = await openSession();
  return atMs === undefined ? session : { ...session, atMs: BigInt(atMs) };
}

/** Returns the error for a file whose content from the requested time cannot be downloaded. */
export function missingContentError(isRestricted = false): FinalError {
  return isRestricted
    ? new FinalError("denied", "The file has changed since then, and only editors can read earlier versions.")
    : new FinalError("notFound", "The version from that time is no longer available.");
}

/** Throws `FinalError` if a file's content from the requested time cannot be downloaded. */
export function requireContent({ past }: Entry): void {
  if (past?.isContentMissing === true) throw missingContentError(past.isContentRestricted);
}

/** Returns "content missing" or "earlier version", or undefined if the content is exact or current. */
export function contentLabel({ past }: Entry): string | undefined {
  if (past?.isContentMissing === true) return past.isContentRestricted ? "editors only" : "content missing";
  return past?.isEarlierVersion === true ? "earlier version" : undefined;
}

/** Returns the `past` field for `--json`. Current entries do not have this field. */
export function pastField({ past }: Entry): { readonly past?: Record<string, boolean> } {
  if (past === undefined) return {};
  const { isEarlierVersion, isContentMissing, hasChanged, hasMoved, isDeleted } = past;
  return { past: { isEarlierVersion, isContentMissing, hasChanged, hasMoved, isDeleted } };
}

/** Replaces a time such as "2h" on a command line with the exact time, so that running it later reads the same files. */
export function withExactTime(words: readonly string[], atMs: number | undefined): readonly string[] {
  if (atMs === undefined) return words;
  return words.map((word, position) => {
    if (word.startsWith("--at=")) return `--at=${isoTime(atMs)}`;
    return words[position - 1] === "--at" ? isoTime(atMs) : word;
  });
}
