import { formatBytes, safeInteger, unreadableReason } from "@holdfast/base";
import type { Version } from "@holdfast/proto/model/v1/model";
import { useQuery, useRefetchOnChange } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { drive } from "../../../lib/rpc.ts";
import { nowMs } from "../../../lib/time.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import { showFailure } from "../../../ui/failure-toast.ts";
import { showToast } from "../../../ui/toast-store.ts";
import type { DriveEntry } from "../model/entry.ts";
import { formatDayAndTime } from "../model/short-date.ts";
import { may } from "../permissions.ts";

/** A file's versions, newest first. They are loaded again whenever the file changes, here or elsewhere. */
export function useVersions(entry: DriveEntry): { versions: readonly Version[] | undefined; error: Error | null } {
  const query = useQuery({
    queryKey: ["versions", entry.id],
    queryFn: ({ signal }) => drive.listVersions({ entryId: BigInt(entry.id) }, { signal }),
  });
  useRefetchOnChange(query, entry);
  return { versions: query.data?.versions, error: query.error };
}

/** The file as it was in one version, for thumbnails, viewers and downloads. */
export function asOfVersion(entry: DriveEntry, version: Version): DriveEntry {
  return {
    ...entry,
    versionId: safeInteger(version.versionId),
    sizeBytes: safeInteger(version.sizeBytes),
    modifiedAtMs: safeInteger(version.modifiedAtMs),
    unreadable: unreadableReason(version.unreadable),
  };
}

/**
 * Names a version by when it was stored: "Today, 09:12". Seconds are added if another version is from the same minute.
 */
export function versionTitle(version: Version, all: readonly Version[], atMs = nowMs()): string {
  const minute = version.arrivedAtMs / 60_000n;
  const withSeconds = all.some((other) => other !== version && other.arrivedAtMs / 60_000n === minute);
  return formatDayAndTime(safeInteger(version.arrivedAtMs), atMs, withSeconds);
}

/** Describes who stored a version and its size: "You · 2.4 MB". */
export function authorAndSize({ authorEmail, isFromLink, sizeBytes }: Version): string {
  const nameless = isFromLink === true ? "Through a link" : "A removed account";
  const author = authorEmail === useChrome.getState().email ? "You" : authorEmail || nameless;
  return `${author} · ${formatBytes(safeInteger(sizeBytes))}`;
}

/** Whether the user can make its content the file's current one. */
export function isRestorable(file: DriveEntry, { isCurrent, unreadable }: Version): boolean {
  return !isCurrent && may("edit", file.id) && unreadableReason(unreadable) !== "lost";
}

/** The fields that name a version in a command, with a new request id. */
export function versionRequest(entryId: number, { versionId }: Pick<Version, "versionId">) {
  return { requestId: randomHex(), entryId: BigInt(entryId), versionId };
}

/** Stores a version's content as a new version, and tells the user. */
export async function restoreVersion(entry: DriveEntry, version: Version): Promise<void> {
  try {
    const answer = await drive.restoreVersion(versionRequest(entry.id, version));
    if (answer.entry?.versionId === BigInt(entry.versionId)) showToast("The file has this content already");
    else showToast(`Restored “${entry.name}”`, { detail: "What it had before is an older version now." });
  } catch (thrown) {
    showFailure(thrown);
  }
}
