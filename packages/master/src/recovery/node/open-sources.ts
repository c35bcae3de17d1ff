import path from "node:path";
import { metadataBackupName, type RestoreRequest } from "@holdfast/base";
import { readArchive, readRecordsPosition, readSegments } from "@holdfast/catalogue/archive";
import { decryptWithBlocks } from "../../node/backup-encryption.ts";
import type { RestoreSources } from "../restore.ts";

/** Connects a restore to the files that a request names. Throws if the folder of an archive is unreadable. */
export async function openSources(request: RestoreRequest): Promise<Omit<RestoreSources, "masterCount">> {
  const { backupFile, keyFile, archivePaths, chosenPath, recordsPath, untilMs } = request;
  const archives = await Promise.all(archivePaths.map(readArchive));
  return {
    untilMs,
    backup: backupFile === undefined ? undefined : () => decryptWithBlocks(backupFile, keyFile),
    archives: archives.map((archive) => ({
      ...archive,
      isChosen: archive.path === chosenPath,
      readBase: (base, secrets) => decryptWithBlocks(path.join(base.path, metadataBackupName), keyFile, secrets),
      readSegments: (fromIndex) => readSegments(archive, fromIndex),
    })),
    records:
      recordsPath === undefined ? undefined : { path: recordsPath, position: await readRecordsPosition(recordsPath) },
  };
}
