/** Decides what a WebDAV import does with a file, given what the source, Holdfast and the journal say about it. */
import { decodeFileTime } from "@holdfast/base";

/** The size and the modification time of some content. */
export interface Stamp {
  readonly sizeBytes: number;
  readonly modifiedAtMs: number | undefined;
}

/** The item that has the file's name in Holdfast. */
export interface Existing extends Stamp {
  readonly entryId: bigint;
  /** The value 0 means a folder. */
  readonly versionId: bigint;
  /** Whether Holdfast has lost the content. */
  readonly isLost: boolean;
}

/** What earlier runs recorded about a file. */
export interface Recorded {
  /** The last complete copy: the source's fingerprint at the time, and the version that it became in Holdfast. */
  readonly copied: { readonly fingerprint: string; readonly versionId: bigint } | undefined;
  /** The last upload or two of a copy that was interrupted. Holdfast may or may not have stored them. */
  readonly started: readonly Stamp[];
}

/**
 * - `copy` stores the file. It replaces the existing file, if there is one.
 * - `adopt` records that Holdfast already has the file, although this import did not copy it.
 * - `removed` and `conflict` leave a change that somebody made in Holdfast as it is.
 */
export type FileChoice = "copy" | "unchanged" | "adopt" | "removed" | "conflict";

/** Returns a text that changes whenever a file's content changes on the source. */
export function fingerprintOf({ sizeBytes, modifiedAtMs, etag }: Stamp & { readonly etag: string }): string {
  return `${sizeBytes} ${modifiedAtMs} ${etag}`;
}

/** Compares to the second, because WebDAV has no finer times. An unknown time matches nothing. */
export function isSameStamp(one: Stamp, other: Stamp): boolean {
  const secondOf = ({ modifiedAtMs }: Stamp): number => Math.floor((modifiedAtMs ?? NaN) / 1000);
  return one.sizeBytes === other.sizeBytes && secondOf(one) === secondOf(other);
}

/** Chooses the action for a file. With `overwrites`, the source wins every conflict except one with a folder. */
export function chooseForFile(
  source: Stamp & { readonly etag: string },
  existing: Existing | undefined,
  { copied, started }: Recorded,
  overwrites: boolean,
): FileChoice {
  const isSourceSame = copied?.fingerprint === fingerprintOf(source);
  if (existing === undefined) {
    if (copied === undefined || overwrites) return "copy";
    return isSourceSame ? "removed" : "conflict";
  }
  if (existing.versionId === 0n) return "conflict";
  if (existing.versionId === copied?.versionId) return isSourceSame && !existing.isLost ? "unchanged" : "copy";
  if (started.some((stamp) => isSameStamp(stamp, existing))) return "copy";
  // The file was edited in Holdfast, and the source has nothing new.
  if (isSourceSame) return "unchanged";
  if (isSameStamp(source, existing)) return existing.isLost ? "copy" : "adopt";
  return overwrites ? "copy" : "conflict";
}

/**
 * Chooses the older versions to store before a file's current content. `listed` is oldest first. If Holdfast already
 * has the file, only the versions that follow its content are chosen, or that content too if `repeatsExisting` is set.
 * At most the newest `countMax` are chosen, and `omittedCount` is the number of the others.
 */
export function chooseVersions<Version extends Stamp>(
  listed: readonly Version[],
  file: { readonly current: Stamp; readonly existing: Stamp | undefined; readonly repeatsExisting: boolean },
  countMax: number,
): { readonly chosen: readonly Version[]; readonly omittedCount: number } {
  const { current, existing, repeatsExisting } = file;
  if (existing !== undefined && isSameStamp(existing, current)) return { chosen: [], omittedCount: 0 };
  // Since release 26, Nextcloud lists the current content as a version too.
  const older = listed.filter((version) => !isSameStamp(version, current));
  const position = existing === undefined ? -1 : older.findIndex((version) => isSameStamp(version, existing));
  const missing =
    position >= 0
      ? older.slice(repeatsExisting ? position : position + 1)
      : older.filter(
          ({ modifiedAtMs = 0 }) => decodeFileTime(modifiedAtMs) > decodeFileTime(existing?.modifiedAtMs ?? -Infinity),
        );
  const omittedCount = Math.max(0, missing.length - countMax);
  return { chosen: missing.slice(omittedCount), omittedCount };
}
