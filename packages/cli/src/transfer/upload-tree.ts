import { stat } from "node:fs/promises";
import { encodeFileTime, keptModifiedAtMs, modifiedTimeOf, must, isVirtualFolder } from "@holdfast/base";
import { EntryKind, Unreadable, type Entry } from "@holdfast/proto/model/v1/model";
import { createLimit, forEachConcurrently, type Limit } from "@holdfast/runtime";
import { locally } from "../local/local-failure.ts";
import { isUnchanged } from "../local/plan.ts";
import type { Found, LocalFolder } from "../local/walk-local.ts";
import type { FileProgress } from "../progress.ts";
import { childrenOf, joinPath } from "../remote-path.ts";
import type { Session } from "../session.ts";
import { newRequestId, withRetries } from "./retry.ts";
import { hasSameContent } from "./same-content.ts";
import { SmallFiles } from "./small-files.ts";
import type { TransferReport } from "./transfer-report.ts";
import { uploadFile } from "./upload-file.ts";
import type { UploadTarget } from "./upload-parts.ts";

/**
 * The maximum number of files that are uploaded at a time. It is high because small files spend most of their time
 * waiting for round trips and disk syncs. A large file also sends its own parts in parallel.
 */
export const filesInFlightMax = 16;

/** The maximum number of small files that are transferred at a time. It is enough to fill several batched requests. */
export const smallFilesInFlightMax = 512;

/**
 * The maximum number of items that the local scan may find before they are uploaded. The limit is high because each
 * level of folders costs a round trip, and a request can only create the folders that have already been found.
 */
const foundAheadMax = 2048;

/** A folder on the server that files are uploaded into. */
export interface RemoteFolder {
  readonly id: bigint;
  readonly path: string;
  /**
   * Looks up a child that existed before the upload. The first call lists the folder, and later calls reuse the list.
   */
  readonly childNamed: (name: string) => Promise<Entry | undefined>;
}

/** The settings that all files of one upload share. */
export interface TreeUpload {
  readonly session: Session;
  readonly report: TransferReport;
  readonly signal: AbortSignal;
  readonly conflict: UploadTarget["conflict"];
  /** Whether files are compared by their content instead of their size and modification time. */
  readonly comparesContent: boolean;
  /** The target for everything named on the command line. */
  readonly into: RemoteFolder;
}

/** A file named on the command line. */
export interface NamedFile {
  readonly kind: "named";
  readonly path: Buffer;
  readonly name: string;
}

/**
 * Uploads files and folders as they are found, skipping files that already exist unchanged. If a file fails, its error
 * is reported and the upload continues. See `TransferReport.failed` for the errors that end the command.
 */
export async function uploadTree(upload: TreeUpload, found: AsyncIterable<Found | NamedFile>): Promise<void> {
  const { session, report, into } = upload;
  // Each file waits for the promise of its folder. The promise resolves to undefined if the folder could not be
  // created; that error has already been reported.
  const remotes = new WeakMap<LocalFolder, Promise<RemoteFolder | undefined>>();
  const senders: Senders = {
    smallFiles: new SmallFiles(session, upload.signal),
    limitReadFiles: createLimit(smallFilesInFlightMax),
    limitFileRequests: createLimit(filesInFlightMax),
    limitFolderRequests: createLimit(filesInFlightMax),
  };
  const options = { concurrencyMax: foundAheadMax, signal: upload.signal };
  await forEachConcurrently(found, options, async (one, signal) => {
    if (one.kind === "leftOut") return report.failed({ localPath: one.path }, one.failure);
    const work = { ...upload, ...senders, signal };
    if (one.kind === "named") return putFile(work, one, into);
    const localParent = one.kind === "folder" ? one.folder.parent : one.folder;
    const parent = localParent === undefined ? Promise.resolve(into) : remotes.get(localParent);
    if (one.kind === "folder") {
      const made = Promise.resolve(parent)
        .then((remote) => makeRemote(work, one.folder, remote))
        .catch((thrown: unknown) => {
          one.folder.isGivenUp = true;
          report.failed({ localPath: one.folder.path }, thrown);
          return undefined;
        });
      remotes.set(one.folder, made);
      await made;
      return;
    }
    const folder = await parent;
    if (folder !== undefined) await senders.limitReadFiles(() => putFile(work, one, folder), signal);
  });
}

interface Senders {
  readonly smallFiles: SmallFiles;
  /** Limits the number of files whose content is in memory at the same time. */
  readonly limitReadFiles: Limit;
  /** Limits the requests for files that are not sent in a batch. */
  readonly limitFileRequests: Limit;
  /** Limits the requests for folders that are not created in a batch. */
  readonly limitFolderRequests: Limit;
}

/**
 * Creates the remote folder for a local folder, or reuses an existing one. Returns undefined if the parent folder could
 * not be created.
 */
async function makeRemote(
  { session, smallFiles, limitFolderRequests, signal }: TreeUpload & Senders,
  { name, modifiedAtMs }: LocalFolder,
  above: RemoteFolder | undefined,
): Promise<RemoteFolder | undefined> {
  // For "folder/." the files go directly into the target.
  if (above === undefined || name === "") return above;
  // Folders cannot be created in a virtual folder, but files can be uploaded into the folders that it contains.
  const received = isVirtualFolder(above.id) ? await above.childNamed(name) : undefined;
  if (received?.kind === EntryKind.FOLDER)
    return remoteFolder({ session, signal }, received, joinPath(above.path, name));
  const request = {
    requestId: newRequestId(),
    parentId: above.id,
    name,
    keepExisting: true,
    modifiedAtMs: BigInt(modifiedAtMs),
  };
  const createAlone = () => withRetries(() => session.drive.createFolder(request, { signal }), signal);
  const batched = await smallFiles.tryCreateFolder(request, signal);
  const entry = batched ?? (await limitFolderRequests(createAlone, signal)).entry;
  return remoteFolder({ session, signal }, must(entry, "the answer has the new folder"), joinPath(above.path, name));
}

/** Returns a `RemoteFolder` for a folder that exists on the server. */
export function remoteFolder(
  { session, signal }: Pick<TreeUpload, "session" | "signal">,
  entry: Entry,
  path: string,
): RemoteFolder {
  const list = async (): Promise<ReadonlyMap<string, Entry>> => {
    const children = new Map<string, Entry>();
    for await (const child of childrenOf(session, entry.entryId, signal)) children.set(child.name, child);
    return children;
  };
  let listing: ReturnType<typeof list> | undefined;
  return {
    id: entry.entryId,
    path,
    async childNamed(name) {
      if (entry.childCount === 0) return undefined;
      listing ??= list();
      return (await listing).get(name);
    },
  };
}

async function putFile(
  upload: TreeUpload & Senders,
  { path, name }: { readonly path: Buffer; readonly name: string },
  folder: RemoteFolder,
): Promise<void> {
  const { session, report, signal } = upload;
  const subject = { path: joinPath(folder.path, name), localPath: path };
  let progress: FileProgress | undefined;
  try {
    const found = await locally(path, "read", () => stat(path));
    const { size, mtimeMs } = found;
    const here = { sizeBytes: size, modifiedAtMs: keptModifiedAtMs(mtimeMs) };
    const there = await folder.childNamed(name);
    // If the server has lost a file's content, upload the file again even though the recorded size, date and hashes
    // still match. The local file may be the only remaining copy.
    if (there?.kind === EntryKind.FILE && there.unreadable !== Unreadable.LOST) {
      const isSame = upload.comparesContent
        ? await upload.limitFileRequests(() => hasSameContent(upload, path, there), signal)
        : isUnchanged(here, timesOf(there));
      if (isSame) return report.unchanged(subject, size);
    }
    const target = { parentId: folder.id, name, conflict: upload.conflict, signal, requestId: newRequestId() } as const;
    if (await upload.smallFiles.tryPut(path, found, target)) {
      progress = report.file(subject.path, size);
      progress.add(size);
      progress.done();
    } else
      await upload.limitFileRequests(async () => {
        progress = report.file(subject.path, size);
        await uploadFile(session, path, { ...target, progress, existing: there });
      }, signal);
    report.done(subject, size);
  } catch (thrown) {
    progress?.failed();
    report.failed(subject, thrown);
  }
}

/** Returns an entry's size and modification time in the form that `isUnchanged` compares. */
export function timesOf(entry: Entry): { readonly sizeBytes: number; readonly modifiedAtMs: number } {
  return { sizeBytes: Number(entry.sizeBytes), modifiedAtMs: encodeFileTime(modifiedTimeOf(entry)) };
}
