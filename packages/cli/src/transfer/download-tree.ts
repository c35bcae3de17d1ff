import { existsSync } from "node:fs";
import { mkdir, stat, utimes } from "node:fs/promises";
import { encodeFileTime, ignoreMissingFile, ignoreSystemError, keptModifiedAtMs, modifiedTimeOf } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { createLimit, forEachConcurrently, type Limit } from "@holdfast/runtime";
import { escapeNameWhole, safeLocalName } from "../local/escaped-name.ts";
import { fileTime } from "../local/file-time.ts";
import { locally, localFailure } from "../local/local-failure.ts";
import { isLocalFolder } from "../local/local-folder.ts";
import { isUnchanged } from "../local/plan.ts";
import { SiblingNames } from "../local/sibling-names.ts";
import { joinLocal } from "../local/walk-local.ts";
import type { FileProgress } from "../progress.ts";
import { childrenOf, findEntry, isFolder, joinPath, splitPath } from "../remote-path.ts";
import type { Session } from "../session.ts";
import { contentOf, downloadFile } from "./download-file.ts";
import { hasSameContent } from "./same-content.ts";
import { SmallDownloads } from "./small-files.ts";
import type { TransferReport } from "./transfer-report.ts";
import { filesInFlightMax, smallFilesInFlightMax, timesOf } from "./upload-tree.ts";

/** The settings that all files of one download share. */
export interface TreeDownload {
  readonly session: Session;
  readonly report: TransferReport;
  readonly signal: AbortSignal;
  /** Whether files are compared by their content instead of their size and modification time. */
  readonly comparesContent: boolean;
}

/** A remote file or folder at `path`, which is to be written to `localPath`. */
export interface Wanted {
  readonly entry: Entry;
  readonly path: string;
  readonly localPath: Buffer;
}

/**
 * Downloads files and folders, skipping files that already exist unchanged. If a file fails, its error is reported and
 * the download continues. See `TransferReport.failed` for the errors that end the command.
 */
export async function downloadTree(download: TreeDownload, wanted: readonly Wanted[]): Promise<void> {
  const smallFiles = new SmallDownloads(download.session, download.signal);
  const limitFiles = createLimit(filesInFlightMax);
  const options = { concurrencyMax: smallFilesInFlightMax, signal: download.signal };
  await forEachConcurrently(filesOf(download, wanted), options, async ({ file, folder }, signal) => {
    await getFile({ ...download, smallFiles, limitFiles, signal }, file);
    await folder?.release();
  });
}

interface FileDownload extends TreeDownload {
  readonly smallFiles: SmallDownloads;
  /** Limits the number of local files that are open, and with it the requests outside batches. */
  readonly limitFiles: Limit;
}

interface FoundFile {
  readonly file: Wanted;
  readonly folder: MadeFolder | undefined;
}

async function* filesOf(download: TreeDownload, wanted: Iterable<Wanted>): AsyncGenerator<FoundFile, void, undefined> {
  const names = new SiblingNames();
  for (const one of wanted) {
    if (!(await claimName(download, names, one))) continue;
    if (isFolder(one.entry)) yield* filesBelow(download, one, undefined);
    else yield { file: one, folder: undefined };
  }
}

/**
 * Reserves the item's local name. If the item would overwrite another item of this download, reports that and returns
 * false.
 */
async function claimName({ report }: TreeDownload, names: SiblingNames, wanted: Wanted): Promise<boolean> {
  try {
    await names.claim({ localPath: wanted.localPath, isFolder: isFolder(wanted.entry) });
    return true;
  } catch (thrown) {
    report.failed(wanted, thrown);
    return false;
  }
}

async function* filesBelow(
  download: TreeDownload,
  wanted: Wanted,
  parent: MadeFolder | undefined,
): AsyncGenerator<FoundFile, void, undefined> {
  const { entry, path, localPath } = wanted;
  let folder: MadeFolder;
  try {
    folder = new MadeFolder(
      localPath,
      (await makeLocal(localPath)) ? encodeFileTime(modifiedTimeOf(entry)) : undefined,
      parent,
    );
  } catch (thrown) {
    return download.report.failed(wanted, thrown);
  }
  const names = new SiblingNames();
  try {
    for await (const child of childrenOf(download.session, entry.entryId, download.signal)) {
      const childPath = joinPath(path, child.name);
      const childLocalPath = await placeIn(localPath, download.session, childPath, child.name).catch(
        (thrown: unknown) => download.report.failed({ path: childPath }, thrown),
      );
      if (childLocalPath === undefined) continue;
      const found = { entry: child, path: childPath, localPath: childLocalPath };
      if (!(await claimName(download, names, found))) continue;
      if (isFolder(child)) yield* filesBelow(download, found, folder);
      else yield { file: found, folder: folder.hold() };
    }
  } catch (thrown) {
    download.report.failed({ path }, thrown);
  }
  await folder.release();
}

/**
 * Returns the local path for a remote entry. macOS writes names in decomposed Unicode form (NFD), so the local folder
 * may already contain the file under its decomposed name. In that case, the path of that file is returned, unless the
 * file belongs to a different remote entry.
 */
export async function placeIn(folder: Buffer, session: Session, path: string, name: string): Promise<Buffer> {
  const decomposed = safeLocalName(name.normalize("NFD"));
  const [usual, other] = [joinLocal(folder, safeLocalName(name)), joinLocal(folder, decomposed)];
  if (usual.equals(other) || existsSync(usual) || !existsSync(other)) return usual;
  return (await findEntry(session, joinPath(splitPath(path).folder, escapeNameWhole(decomposed)))) ? usual : other;
}

/** Creates a local folder. Returns false if the folder already exists. */
async function makeLocal(localPath: Buffer): Promise<boolean> {
  try {
    await mkdir(localPath);
    return true;
  } catch (thrown) {
    if (await isLocalFolder(localPath)) return false;
    throw localFailure(thrown, localPath, "written");
  }
}

async function getFile(download: FileDownload, wanted: Wanted): Promise<void> {
  const { session, report, smallFiles, limitFiles, signal } = download;
  const { entry, path, localPath } = wanted;
  const sizeBytes = Number(entry.sizeBytes);
  let progress: FileProgress | undefined;
  try {
    const content = contentOf(session, entry);
    report.noteEarlierVersion(wanted);
    const there = await locally(localPath, "written", () => stat(localPath).catch(ignoreMissingFile));
    const here =
      there?.isFile() === true ? { sizeBytes: there.size, modifiedAtMs: keptModifiedAtMs(there.mtimeMs) } : undefined;
    const isSame =
      download.comparesContent && here !== undefined
        ? await limitFiles(() => hasSameContent(download, localPath, entry), signal)
        : isUnchanged(timesOf(entry), here);
    if (isSame) return report.unchanged(wanted, sizeBytes);
    const bytes = await smallFiles.tryGet(entry);
    await limitFiles(async () => {
      progress = report.file(path, sizeBytes);
      await downloadFile(session, { ...content, bytes }, { localPath, progress, signal });
    }, signal);
    report.done(wanted, sizeBytes);
  } catch (thrown) {
    progress?.failed();
    report.failed(wanted, thrown);
  }
}

/**
 * A local folder created by a download. The folder's modification time is set last, because writing a file into the
 * folder would change the time again.
 */
class MadeFolder {
  readonly #path: Buffer;
  readonly #modifiedAtMs: number | undefined;
  readonly #parent: MadeFolder | undefined;
  /** The number of files and subfolders that are still being downloaded, plus one while the folder is being listed. */
  #heldCount = 1;

  /** If the folder already existed, pass undefined for `modifiedAtMs`, so that its modification time is not set. */
  constructor(path: Buffer, modifiedAtMs: number | undefined, parent: MadeFolder | undefined) {
    this.#path = path;
    this.#modifiedAtMs = modifiedAtMs;
    this.#parent = parent?.hold();
  }

  /** Postpones setting the modification time until `release` has been called one more time. */
  hold(): this {
    this.#heldCount++;
    return this;
  }

  async release(): Promise<void> {
    this.#heldCount--;
    if (this.#heldCount > 0) return;
    // Ignore errors, because a wrong modification time of a folder should not make the download fail.
    if (this.#modifiedAtMs !== undefined)
      await utimes(this.#path, new Date(), fileTime(this.#modifiedAtMs)).catch(ignoreSystemError);
    await this.#parent?.release();
  }
}
