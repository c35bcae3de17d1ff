/** The decisions of an encrypted machine: whether its folder may be used, and which keys it keeps. */
import { RequestUnlockResponse_Verdict as Verdict } from "@holdfast/proto/encryption/v1/encryption";

/** What a start finds at the data folder. */
export interface FolderFacts {
  /** Whether fscrypt encrypts the folder, and whether the kernel has its key. */
  readonly encryption: "none" | "locked" | "unlocked";
  /** The kind of the intact key record that belongs to the folder, if there is one. */
  readonly record: "folder" | "volume" | undefined;
  /** Whether the unlock folder contains key files, even damaged ones or those of another folder. */
  readonly hasUnlockFiles: boolean;
  /** Whether the data folder contains a machine or the disk key. This is unknown while it is locked. */
  readonly hasContent: boolean;
}

export type FolderState =
  /** Holdfast has no disk key for this folder. */
  | "unmanaged"
  | "unlocked"
  | "locked"
  /** The folder is locked, and nothing is known about its key. */
  | "keyLost"
  /** The folder is still unlocked, but no copy of its key can be read, so it could not be unlocked again. */
  | "keyUnreadable"
  /** The unlock folder belongs to data that is not there, so a disk is probably not mounted. */
  | "dataMissing"
  /** The unlock folder exists, but its key does not encrypt the data. */
  | "mismatch";

/** Decides whether a data folder can be used. Only "unmanaged" and "unlocked" folders may be written. */
export function judgeFolder({ encryption, record, hasUnlockFiles, hasContent }: FolderFacts): FolderState {
  if (encryption === "locked") return record === "folder" ? "locked" : "keyLost";
  if (record === undefined && !hasUnlockFiles) return "unmanaged";
  if (!hasContent) return "dataMissing";
  if (record === undefined && encryption === "unlocked") return "keyUnreadable";
  return record === "volume" || (record === "folder" && encryption === "unlocked") ? "unlocked" : "mismatch";
}

/**
 * Returns the ids of the backup keys that must open the machine. The cluster's current key is always added. The earlier
 * keys are dropped only once the current one is saved, so the administrator always has a key that opens the machine.
 */
export function planBackupKeys(ids: readonly string[], currentId: string, isSaved: boolean): readonly string[] {
  if (currentId === "") return ids;
  if (isSaved) return [currentId];
  const earlier = ids.filter((id) => id !== currentId);
  // The oldest key is the last one that was saved. The limit keeps the record small enough for a folder's attribute.
  return [...earlier.filter((_id, position) => position === 0 || position >= earlier.length - 3), currentId];
}

const reasonByVerdict = [
  [Verdict.NEEDS_APPROVAL, "An administrator can approve this machine on the Admin pages."],
  [Verdict.STILL_RUNNING, "The masters have heard from this machine within the last few seconds."],
  [Verdict.REVOKED, "The masters have no secret for this machine any longer, so it needs the backup key."],
  [Verdict.UNSPECIFIED, "The masters do not know this machine's token, so it needs the backup key."],
] as const;

/** Says what a locked machine is waiting for, given the verdicts of the masters that answered. It names nothing. */
export function describeLocked(verdicts: readonly Verdict[]): string {
  const [, reason = "No master is reachable."] = reasonByVerdict.find(([verdict]) => verdicts.includes(verdict)) ?? [];
  return `Locked: waiting for another machine or \`holdfast unlock\`. ${reason}`;
}
