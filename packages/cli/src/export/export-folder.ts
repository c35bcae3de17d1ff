import { execFile } from "node:child_process";
import { lstatSync, mkdirSync } from "node:fs";
import { mkdir, readdir, readFile, realpath, rm, rmdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { errorCodeOf, HoldfastError, ignoreMissingFile, ignoreSystemError } from "@holdfast/base";
import { UsageError } from "../exit-code.ts";
import { displayPath } from "../local/escaped-name.ts";
import { localFailure, locally } from "../local/local-failure.ts";

/** The folder for unfinished files. It exists only while an export is running, or after one was interrupted. */
export const workFolderName = ".holdfast-export";

/** The folder into which an export writes. */
export class ExportFolder {
  readonly path: string;
  /** This process's folder for temporary files, on the same file system as the exported files. */
  readonly temporaryFolder: string;
  readonly #workFolder: string;
  readonly #snapshotFile: string;

  private constructor(folder: string) {
    this.path = folder;
    this.#workFolder = path.join(folder, workFolderName);
    this.#snapshotFile = path.join(this.#workFolder, "snapshot");
    this.temporaryFolder = path.join(this.#workFolder, String(process.pid));
  }

  /**
   * Creates the folder if necessary, and deletes the temporary files of an export that has crashed. Throws `UsageError`
   * if the folder is inside one of the `sources`, which must not change.
   */
  static async open(given: string, sources: readonly string[]): Promise<ExportFolder> {
    const folder = new ExportFolder(await locally(given, "written", () => resolveLinks(path.resolve(given))));
    for (const source of sources) {
      const resolved = await realpath(source).catch(ignoreMissingFile);
      if (resolved !== undefined && `${folder.path}/`.startsWith(path.join(resolved, "/")))
        throw new UsageError(`${given} is inside ${source}, which an export must not change. Choose another folder.`);
    }
    await locally(folder.path, "written", async () => {
      await mkdir(folder.path, { recursive: true, mode: 0o700 });
      makeFolder(Buffer.from(folder.#workFolder), { isPrivate: true });
      for (const name of await readdir(folder.#workFolder))
        if (/^\d+$/.test(name) && !isOtherProcess(Number(name)))
          await rm(path.join(folder.#workFolder, name), { recursive: true, force: true });
      await mkdir(folder.temporaryFolder, { mode: 0o700 });
    });
    return folder;
  }

  /** Returns the id of the snapshot that an interrupted export was reading, or undefined if there was none. */
  unfinishedSnapshotId(): Promise<string | undefined> {
    return locally(this.#snapshotFile, "read", () => readFile(this.#snapshotFile, "utf8").catch(ignoreMissingFile));
  }

  /** Records the snapshot, so that a resumed export does not mix its files with those of a newer one. */
  rememberSnapshot(snapshotId: string): Promise<void> {
    return locally(this.#snapshotFile, "written", async () => {
      await rm(this.#snapshotFile, { force: true });
      await writeFile(this.#snapshotFile, snapshotId, { flag: "wx" });
    });
  }

  /** Records that the export has reached its end. */
  forgetSnapshot(): Promise<void> {
    return locally(this.#snapshotFile, "written", () => rm(this.#snapshotFile, { force: true }));
  }

  /** Deletes the temporary files. A failure is ignored, because it would hide the error that ended the export. */
  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.temporaryFolder, { recursive: true, force: true }).catch(ignoreSystemError);
    await rmdir(this.#workFolder).catch(ignoreSystemError);
  }
}

/**
 * Creates a folder, or accepts an existing one. Throws `nameTaken` if something else has its name. That includes a
 * symbolic link to a folder, which could lead outside the export.
 */
export function makeFolder(folder: Buffer, { isPrivate }: { readonly isPrivate: boolean }): void {
  try {
    mkdirSync(folder, isPrivate ? 0o700 : 0o777);
  } catch (error) {
    if (errorCodeOf(error) !== "EEXIST") throw localFailure(error, folder, "written");
    if (lstatSync(folder).isDirectory()) return;
    throw new HoldfastError("nameTaken", `${displayPath(folder)} already exists and is not a folder.`);
  }
}

/**
 * Makes all writes to the file system that contains a folder durable, which is much faster than syncing thousands of
 * files. Returns false if that failed, or if the system cannot do it. Each file must then be synced separately.
 */
export async function syncFileSystem(folder: string): Promise<boolean> {
  if (process.platform !== "linux") return false;
  return new Promise((resolve) => void execFile("sync", ["-f", folder], (error) => resolve(error === null)));
}

/** Resolves the symbolic links in a path whose last parts may not exist yet. */
async function resolveLinks(absolute: string): Promise<string> {
  const resolved = await realpath(absolute).catch(ignoreMissingFile);
  return resolved ?? path.join(await resolveLinks(path.dirname(absolute)), path.basename(absolute));
}

function isOtherProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch (error) {
    return errorCodeOf(error) === "EPERM";
  }
}
