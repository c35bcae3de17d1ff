import {
  ignoreHoldfastError,
  isHoldfastError,
  unreadableReason,
  unreadableWords,
  type UnreadableReason,
} from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Session } from "../session.ts";
import { FinalError } from "./retry.ts";

/** The file version to download, as the server listed it. */
export type ListedVersion = Pick<Entry, "entryId" | "versionId" | "unreadable">;

/**
 * The total time that a command waits for files whose nodes are offline. The nodes may be starting, or the leader may
 * still be scanning them after a restore.
 */
const retryForMs = 20_000;
/** When each session first encountered an unavailable file, as a `performance.now` time. */
const firstAwayAtMs = new WeakMap<Session, number>();

/** Returns the error for a single file that is unreadable although the server is working. */
export function unreadableError(reason: UnreadableReason): FinalError {
  return new FinalError(reason === "lost" ? "dataLoss" : "unavailable", unreadableWords[reason].message);
}

/**
 * Throws `FinalError` if a file is lost, or if it is unavailable and the command has already waited `retryForMs` for
 * unavailable files. The wait is measured from the first unavailable file in the session.
 */
export function requireWorthTrying(session: Session, { unreadable }: Pick<ListedVersion, "unreadable">): void {
  const reason = unreadableReason(unreadable);
  if (reason === undefined) return;
  const sinceMs = firstAwayAtMs.get(session) ?? performance.now();
  if (reason === "lost" || performance.now() - sinceMs > retryForMs) throw unreadableError(reason);
  firstAwayAtMs.set(session, sinceMs);
}

/**
 * Checks why a download failed with `unavailable`. If the server works but the file is unreadable, this function
 * applies `requireWorthTrying`, which may throw `FinalError`.
 */
export async function checkAfterFailure(session: Session, file: ListedVersion, error: unknown): Promise<void> {
  if (!isHoldfastError(error, "unavailable")) return;
  // If this request fails too, the problem lies with the server, so the download is retried.
  const answer = await session.drive
    .listVersions({ entryId: file.entryId, versionId: file.versionId })
    .catch(ignoreHoldfastError);
  const version = answer?.versions[0];
  if (version !== undefined) requireWorthTrying(session, version);
}

/** Returns "lost", "unavailable" or "restoring", or undefined for a file that can be read. */
export function unreadableLabel({ unreadable }: Pick<ListedVersion, "unreadable">): string | undefined {
  const reason = unreadableReason(unreadable);
  return reason && unreadableWords[reason].label;
}

/** Returns the `unreadable` field for `--json`. Readable files do not have this field. */
export function unreadableField({ unreadable }: Pick<ListedVersion, "unreadable">): { unreadable?: UnreadableReason } {
  const reason = unreadableReason(unreadable);
  return reason === undefined ? {} : { unreadable: reason };
}

/** Appends "(lost)" or "(unavailable)" to the name of a file that cannot be read. */
export function withUnreadableLabel(name: string, file: Pick<ListedVersion, "unreadable">): string {
  const label = unreadableLabel(file);
  return label === undefined ? name : `${name}  (${label})`;
}
