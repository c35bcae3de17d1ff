/**
 * Transient entries are those that programs make for themselves through a mount. They get no activity and no place in
 * Recent. What a mount replaces or deletes of them is gone at once, instead of becoming a version or going to the trash.
 *
 * Only the name with which an entry is made counts. A document that is renamed to such a name loses nothing.
 */
import type { AccountPrincipal } from "@holdfast/base";
import type { VersionRecord } from "../tree/entry-record.ts";
import { isDispensable } from "../tree/version-retention.ts";

/** How long a save may take. A client can hold a new file open for a long time before it sends the content. */
const saveDurationMsMax = 3_600_000;

/** Only decisions ask these lists, and events carry the answer. So the lists may change. */
const fileNames = anyOf([
  // Finder and Explorer
  /^\._|^\.DS_Store$|^Thumbs\.db$|^desktop\.ini$/,
  // Lock files of Microsoft Office and LibreOffice
  /^~\$|^\.~lock\..+#$/,
  // Temporary files and backups of office programs and editors
  /.\.tmp$|.~$|^\.goutputstream-|^\..+\.sw[po]$|___jb_(?:tmp|old)___$|\.sb-[0-9a-f]{8}-\w{6}$/,
]);
/** Where macOS prepares a save. */
const folderNames = anyOf([/^\.TemporaryItems$|\.sb-[0-9a-f]{8}-\w{6}$/]);

function anyOf(patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join("|"), "i");
}

/** The part of a command that says whether it comes through a mount. */
export interface MayBeSaving {
  /** See `CommitFile`. */
  readonly clientId?: number | undefined;
}

/** Whether the rules for the saves of programs hold for a command. */
export function isSaving({ clientId }: MayBeSaving): boolean {
  return clientId !== undefined;
}

/** Whether programs choose such a name for what they make for themselves. */
export function isTransientName(name: string, { isFolder = false } = {}): boolean {
  return (isFolder ? folderNames : fileNames).test(name);
}

/** The field of the event that makes an entry. */
export function transience(
  made: MayBeSaving & { readonly name: string },
  kind?: { readonly isFolder: boolean },
): { readonly isTransient?: true } {
  return isSaving(made) && isTransientName(made.name, kind) ? { isTransient: true } : {};
}

/** Whether a version is young enough to be a step of a save that is still going on, rather than a stored document. */
export function isRecent({ createdAtMs }: VersionRecord, atMs: number): boolean {
  return atMs - createdAtMs <= saveDurationMsMax;
}

/**
 * Whether a writer may delete a version permanently as a side effect of a save. Pass the writer that `withWriterIn`
 * returns. Guests and restricted app passwords may drop only what they wrote themselves within the last hour.
 */
export function mayDrop(
  version: VersionRecord,
  { writer: { appPasswordId }, atMs }: { readonly writer: AccountPrincipal; readonly atMs: number },
): boolean {
  if (!isDispensable(version)) return false;
  return appPasswordId === undefined || (appPasswordId === version.appPasswordId && isRecent(version, atMs));
}
