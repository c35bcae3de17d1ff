import { constants } from "node:fs";
import { lstat, open, rename, rm, type FileHandle } from "node:fs/promises";
import type { Writable } from "node:stream";
import {
  deltaLimits,
  encodeFileTime,
  formatSegments,
  gapsBetween,
  HoldfastError,
  ignoreHoldfastError,
  ignoreMissingFile,
  ignoreSystemError,
  mebibyte,
  modifiedTimeOf,
  sliceRanges,
  sumOf,
} from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { RangeVerifier } from "@holdfast/runtime/hashes";
import { displayPath } from "../local/escaped-name.ts";
import { executableMode } from "../local/executable.ts";
import { fileTime } from "../local/file-time.ts";
import { locally } from "../local/local-failure.ts";
import { temporaryPathBeside } from "../local/walk-local.ts";
import { requireContent } from "../past-entries.ts";
import type { FileProgress } from "../progress.ts";
import type { Session } from "../session.ts";
import { readRange } from "./byte-reader.ts";
import { findMatches } from "./find-matches.ts";
import { sendBytes } from "./http-bytes.ts";
import { withRetries } from "./retry.ts";
import { beginsWith, fetchHashedRanges } from "./same-content.ts";
import { checkAfterFailure, requireWorthTrying, type ListedVersion } from "./unreadable.ts";

/** The size of the pieces in which a local file is copied. */
const copiedBytesMax = 4 * mebibyte;

/** Content on the server that never changes, which is either a version of a file or a zip file. */
export interface RemoteContent {
  /** The file name, which is used in error messages. */
  readonly name: string;
  /** The URL path, beginning with "/api". */
  readonly address: string;
  readonly sizeBytes: number;
  /** The SHA-256 of the content, or an empty array if it is not known. */
  readonly sha256: Uint8Array;
  readonly modifiedAtMs: number;
  readonly isExecutable?: boolean | undefined;
  /** The version that has this content. It is absent for a zip. */
  readonly file?: ListedVersion;
  /** The content itself, if it has already arrived in a batch. */
  readonly bytes?: Uint8Array | undefined;
}

/** Describes the content of a listed file. Throws `FinalError` if its content from an earlier time is missing. */
export function contentOf(session: Session, entry: Entry): RemoteContent {
  requireContent(entry);
  return {
    name: entry.name,
    address: addressOf(session, entry, "content"),
    sizeBytes: Number(entry.sizeBytes),
    sha256: entry.sha256,
    modifiedAtMs: encodeFileTime(modifiedTimeOf(entry)),
    isExecutable: entry.isExecutable,
    file: entry,
  };
}

function addressOf({ atMs }: Session, { entryId, versionId }: ListedVersion, resource: "content" | "ranges"): string {
  return `/api/v1/files/${entryId}/${resource}?version=${versionId}${atMs === undefined ? "" : `&at=${atMs}`}`;
}

/** Where a download is saved, and how it reports progress and is cancelled. */
export interface DownloadTarget {
  readonly localPath: Buffer;
  readonly progress: FileProgress;
  readonly signal: AbortSignal;
}

/**
 * Downloads to a temporary file next to the target and then renames that file, so that an unfinished file never has the
 * final name. The download resumes if the connection breaks. A file is verified before the rename. Throws
 * `nameTaken` if the target exists and is not a regular file, because the rename would replace even a symbolic
 * link or `/dev/null`. If a large file is replaced, only the ranges that it lacks are downloaded.
 */
export async function downloadFile(session: Session, content: RemoteContent, target: DownloadTarget): Promise<void> {
  const { localPath, progress } = target;
  if (content.file !== undefined) requireWorthTrying(session, content.file);
  const temporary = temporaryPathBeside(localPath);
  const onDisk = <T>(work: () => Promise<T>): Promise<T> => locally(localPath, "written", work);
  const replaced = await onDisk(() => lstat(localPath).catch(ignoreMissingFile));
  if (replaced?.isFile() === false)
    throw new HoldfastError("nameTaken", `${displayPath(localPath)} is not a regular file, so it was not replaced.`);
  // A private file must not become readable by others. A program stays executable, because most uploads lack the bit.
  const mode = (replaced?.mode ?? 0o666) & 0o777;
  const file = await onDisk(() => open(temporary, "wx+", content.isExecutable === true ? executableMode(mode) : mode));
  try {
    await writeContent(session, content, { ...target, basePath: replaced && localPath }, file);
    await onDisk(async () => {
      await file.utimes(new Date(), fileTime(content.modifiedAtMs));
      // Otherwise, a power failure could leave neither the old content nor the new one.
      if (replaced !== undefined) await file.sync();
      await file.close();
      await rename(temporary, localPath);
    });
    progress.done();
  } catch (error) {
    // Ignore a failure of this cleanup, because it would hide the error that made the download fail.
    await file.close().catch(ignoreSystemError);
    await rm(temporary, { force: true }).catch(ignoreSystemError);
    throw error;
  }
}

/** Writes the verified content to an empty file. It downloads only the ranges that the file at `basePath` lacks. */
export async function writeContent(
  session: Session,
  content: RemoteContent,
  target: DownloadTarget & { readonly basePath: Buffer | undefined },
  file: FileHandle,
): Promise<void> {
  const { basePath } = target;
  const isBuilt =
    basePath !== undefined && (await tryDelta(session, content, { ...target, localPath: basePath }, file));
  if (!isBuilt) await downloadWhole(session, content, target, file);
}

/** Writes the verified content to a file that already has its first `keptBytes`. Errors: checksumMismatch. */
export async function downloadWhole(
  session: Session,
  content: RemoteContent,
  { localPath, progress, signal, keptBytes = 0 }: DownloadTarget & { readonly keptBytes?: number },
  file: FileHandle,
): Promise<void> {
  const verifier = await verifierOf(session, content, signal);
  const noteWritten = (part: Uint8Array): void => {
    verifier?.update(part);
    progress.add(part.length);
  };
  for (let offsetBytes = 0; offsetBytes < keptBytes; offsetBytes += copiedBytesMax)
    noteWritten(await readRange(file, { offsetBytes, lengthBytes: Math.min(copiedBytesMax, keptBytes - offsetBytes) }));
  await readResuming(session, { ...content, firstByte: keptBytes }, signal, async (part, offsetBytes) => {
    await locally(localPath, "written", () => writeFully(file, part, offsetBytes));
    noteWritten(part);
  });
  if (verifier?.isMatch === false) {
    throw new HoldfastError(
      "checksumMismatch",
      `${content.name} does not match its checksum, so it was not saved. Try again. If the error persists, the stored file may be damaged, so tell your administrator.`,
    );
  }
}

/**
 * Builds the content in `file` from the local file that it replaces and the ranges that this base lacks, and verifies
 * the result. Returns false if that fails for any reason. The caller then downloads the whole file, which reports any
 * lasting error.
 */
async function tryDelta(
  session: Session,
  content: RemoteContent,
  target: DownloadTarget,
  file: FileHandle,
): Promise<boolean> {
  const { localPath, progress, signal } = target;
  const { file: version, sizeBytes } = content;
  if (version === undefined || sizeBytes <= deltaLimits.fileBytesMin) return false;
  let writtenBytes = 0;
  const write = async (bytes: Uint8Array, offsetBytes: number): Promise<void> => {
    await writeFully(file, bytes, offsetBytes);
    writtenBytes += bytes.length;
    progress.add(bytes.length);
  };
  const build = async (): Promise<boolean> => {
    await using base = await open(localPath, constants.O_RDONLY | constants.O_NONBLOCK);
    const local = { file: base, sizeBytes: (await base.stat()).size };
    const found = await findMatches({ session, signal, local, remote: { ...version, sizeBytes }, base: "local" });
    if (found === undefined) return false;
    const missing = gapsBetween(found.matches, sizeBytes);
    while (missing.length > 0) {
      const ranges = missing.splice(0, deltaLimits.segmentsMax);
      const address = `${addressOf(session, version, "ranges")}&segments=${formatSegments(ranges)}`;
      const joined = { ...content, address, sizeBytes: sumOf(ranges, ({ lengthBytes }) => lengthBytes) };
      await readResuming(session, joined, signal, async (part, offsetBytes) => {
        let rest = part;
        for (const range of sliceRanges(ranges, { offsetBytes, lengthBytes: part.length })) {
          await write(rest.subarray(0, range.lengthBytes), range.offsetBytes);
          rest = rest.subarray(range.lengthBytes);
        }
      });
    }
    for (const { offsetBytes, lengthBytes, baseOffsetBytes } of found.matches)
      for (let doneBytes = 0; doneBytes < lengthBytes && !signal.aborted; doneBytes += copiedBytesMax) {
        const piece = {
          offsetBytes: baseOffsetBytes + doneBytes,
          lengthBytes: Math.min(copiedBytesMax, lengthBytes - doneBytes),
        };
        await write(await readRange(base, piece), offsetBytes + doneBytes);
      }
    return !signal.aborted && beginsWith(file, found.chunks);
  };
  if (await build().catch(ignoreSystemError).catch(ignoreHoldfastError)) return true;
  progress.add(-writtenBytes);
  return false;
}

/**
 * Returns a verifier for the SHA-256 of the whole content, or for the hashes of its ranges if the server has not
 * computed that yet. Returns undefined for a zip file, which has no hashes.
 */
async function verifierOf(
  session: Session,
  { sizeBytes, sha256, file }: RemoteContent,
  signal: AbortSignal,
): Promise<RangeVerifier | undefined> {
  if (sizeBytes === 0) return new RangeVerifier([]);
  if (sha256.length > 0) return new RangeVerifier([{ lengthBytes: sizeBytes, digest: sha256 }]);
  return file && new RangeVerifier(await fetchHashedRanges(session, file, signal));
}

/** Writes all of the bytes to the file. A single write may store only some of them if the disk is almost full. */
async function writeFully(file: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const { bytesWritten } = await file.write(bytes, done, bytes.length - done, position + done);
    done += bytesWritten;
  }
}

/**
 * Passes the content from `firstByte` on to `write`. After a temporary error, the download resumes where it stopped.
 */
async function readResuming(
  session: Session,
  content: RemoteContent & { readonly firstByte?: number },
  signal: AbortSignal,
  write: (part: Uint8Array, offsetBytes: number) => Promise<void>,
): Promise<void> {
  if (content.bytes !== undefined) return write(content.bytes, 0);
  let offsetBytes = content.firstByte ?? 0;
  const readRest = async (): Promise<void> => {
    if (offsetBytes >= content.sizeBytes) return;
    for await (const part of readContent(session, content, offsetBytes, signal)) {
      await write(part, offsetBytes);
      offsetBytes += part.length;
    }
    if (offsetBytes < content.sizeBytes) throw new HoldfastError("unavailable", "The download ended early.");
  };
  await withRetries(readRest, signal, () => offsetBytes);
}

/** Yields the content, starting at the byte `offset`. */
async function* readContent(
  session: Session,
  content: RemoteContent,
  offset: number,
  signal: AbortSignal,
): AsyncIterable<Buffer> {
  const response = await sendBytes(session.profile, {
    method: "GET",
    path: content.address,
    headers: offset === 0 ? {} : { Range: `bytes=${offset}-` },
    signal,
  }).catch(async (error: unknown) => {
    if (content.file !== undefined) await checkAfterFailure(session, content.file, error);
    throw error;
  });
  if (offset > 0 && response.statusCode !== 206) {
    response.destroy();
    throw new HoldfastError(
      "versionConflict",
      `${content.name} changed during the download, so it was not saved. Try again.`,
    );
  }
  try {
    for await (const part of response) yield part as Buffer;
  } catch (cause) {
    throw new HoldfastError("unavailable", "The connection to the server was lost during the download.", { cause });
  }
}

/** Copies a file to a stream, for `cat` and `get ... -`. */
export async function streamFile(
  session: Session,
  content: RemoteContent,
  sink: Writable,
  signal: AbortSignal,
): Promise<void> {
  if (content.file !== undefined) requireWorthTrying(session, content.file);
  await readResuming(session, content, signal, async (part) => {
    if (!sink.write(part)) await new Promise<void>((resolve) => sink.once("drain", resolve));
  });
}
