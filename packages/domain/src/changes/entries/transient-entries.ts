/**
 * Transient entries are the temporary and helper files that apps create on a mounted drive. They do not appear in the
 * activity log or in the Recent list. People give their own files such names too, so transient entries keep their
 * versions and go to the trash, unless `holdsNoWork` applies.
 *
 * An entry is transient only if it was created with a typical temporary name. A document that is later renamed to such
 * a name keeps its history.
 */
import { hourMs, type AccountPrincipal } from "@holdfast/base";
import type { EntryRecord, VersionRecord } from "../../tree/entries/entry-record.ts";
import { isDispensable } from "../../tree/versions/version-retention.ts";

/** How long a save may take. A client can hold a new file open for a long time before it sends the content. */
const saveDurationMsMax = hourMs;

/**
 * The name patterns of transient files. They can safely change between releases, because only decisions use them and
 * the result is recorded in the event.
 */
const fileNames = anyOf([
  // Finder and Explorer
  /^\._|^\.DS_Store$|^Thumbs\.db$|^desktop\.ini$/,
  // Lock files of Microsoft Office and LibreOffice
  /^~\$|^\.~lock\..+#$/,
  // Temporary files and backups of office programs and editors
  /.\.tmp$|.~$|^\.goutputstream-|^\..+\.sw[po]$|___jb_(?:tmp|old)___$|\.sb-[0-9a-f]{8}-\w{6}$/,
]);
/** The folders in which macOS prepares a save. */
const folderNames = anyOf([/^\.TemporaryItems$|\.sb-[0-9a-f]{8}-\w{6}$/]);

/** The caches that Finder and Explorer rebuild. */
const cacheNames = anyOf([/^\.DS_Store$|^Thumbs\.db$/]);
/** The lock files of Microsoft Office and LibreOffice, which name the person who has a document open. */
const lockNames = anyOf([/^~\$.+\.(?:do[ct]|xl[st]|p[op]t|pps)[xmb]?$|^\.~lock\..+#$/]);
/** No document of these programs is as small as this. */
const lockBytesMax = 512;

function anyOf(patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join("|"), "i");
}

/** The part of a command that shows whether it comes from a mounted drive. */
export interface MayBeSaving {
  /** See `CommitFile`. */
  readonly clientId?: number | undefined;
}

/** Returns whether a command comes from a mounted drive, where the rules for multi-step saves apply. */
export function isSaving({ clientId }: MayBeSaving): boolean {
  return clientId !== undefined;
}

/** Returns whether a name is typical of a temporary or helper file. */
export function isTransientName(name: string, { isFolder = false } = {}): boolean {
  return (isFolder ? folderNames : fileNames).test(name);
}

/** Returns whether a transient file is known to hold nothing that a person has made. */
export function holdsNoWork({ isTransient, name, sizeBytes }: EntryRecord): boolean {
  if (isTransient !== true) return false;
  return sizeBytes === 0 || cacheNames.test(name) || (lockNames.test(name) && sizeBytes <= lockBytesMax);
}

/** Returns the `isTransient` field for the event that creates an entry. */
export function transience(
  made: MayBeSaving & { readonly name: string },
  kind?: { readonly isFolder: boolean },
): { readonly isTransient?: true } {
  return isSaving(made) && isTransientName(made.name, kind) ? { isTransient: true } : {};
}

/** Returns whether a version is recent enough to be part of a save that is still in progress. */
export function isRecent({ createdAtMs }: VersionRecord, atMs: number): boolean {
  return atMs - createdAtMs <= saveDurationMsMax;
}

/**
 * Returns whether a writer may delete a version permanently as a side effect of a save. Pass the writer that
 * `withWriterIn` returns. Collaborators and restricted app passwords may delete only versions that they wrote within
 * the last hour.
 */
export function mayDrop(
  version: VersionRecord,
  { writer: { restrictedWriterId }, atMs }: { readonly writer: AccountPrincipal; readonly atMs: number },
): boolean {
  if (!isDispensable(version)) return false;
  return (
    restrictedWriterId === undefined || (restrictedWriterId === version.restrictedWriterId && isRecent(version, atMs))
  );
}
