/** Encrypts the data folder of a new machine, before the first start writes anything to it. */
import { existsSync, readdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, HoldfastError } from "@holdfast/base";
import type { PrepareJoinResponse } from "@holdfast/proto/machines/v1/machines";
import type { ClusterSettings } from "../settings.ts";
import { askBackupKey, askOrCreateBackupKey, type KeySource } from "./ask-backup-key.ts";
import { createDiskKey, withBackupKey } from "./disk-key.ts";
import {
  encryptFolder,
  findObstacle,
  findUnlockFolderObstacle,
  isEmptyFolder,
  refuseObstacle,
} from "./encrypt-folder.ts";
import { attachRecord, KeyStore } from "./key-store.ts";

export interface NewFolderOptions {
  readonly settings: ClusterSettings;
  readonly callerDirectory: string;
  /** The answer of the cluster that this machine is about to join. It is undefined if the machine creates a cluster. */
  readonly cluster: PrepareJoinResponse | undefined;
  readonly signal: AbortSignal;
  readonly report: (line: string) => void;
}

/**
 * Encrypts an empty data folder for the backup key. The administrator must enter that key, unless they have already
 * done so on another machine of the cluster. Errors: `invalidArgument` (the folder cannot be encrypted), `denied`
 * (wrong key), `precondition` (no key), `cancelled`.
 */
export async function encryptNewFolder(dataPath: string, options: NewFolderOptions): Promise<void> {
  const { settings, callerDirectory, report } = options;
  const store = new KeyStore(dataPath);
  const advice = settings.encrypt
    ? ""
    : " This cluster encrypts the data of its machines. To join it without encryption, add --no-encrypt.";
  const moreData = settings.moreData.map((folder) => path.resolve(callerDirectory, folder));
  for (const folder of [dataPath, ...moreData]) refuseObstacle(await findObstacle(folder), advice);
  refuseObstacle(findUnlockFolderObstacle(store), advice);
  const used = [...(hasOnlyLogs(dataPath) ? [] : [dataPath]), ...moreData].find((folder) => !isEmptyFolder(folder));
  refuseObstacle(used && `${used} is not empty. To encrypt it with its files, run \`holdfast encrypt\` first.`, advice);

  const { recipient, isConfirmed } = await chooseBackupKey(dataPath, options);
  const { key, record } = await createDiskKey("folder", recipient);
  await rm(path.join(dataPath, dataFolderNames.run), { recursive: true, force: true });
  await encryptFolder(dataPath, key, record);
  await store.saveDiskKey(key);
  if (isConfirmed) await store.saveConfirmedRecipient(recipient);
  // The unlock folder is written last, because a start refuses an unencrypted data folder once it exists.
  await store.saveRecord(record);
  report(`${dataPath} is now encrypted. If no other machine is running after a reboot, you need the backup key.`);
}

/**
 * Makes the key of a restore open a folder that is already encrypted. An earlier attempt may have encrypted the folder
 * with a wrong key file, which the administrator will not keep.
 */
export async function acceptRestoreKey(dataPath: string, options: NewFolderOptions): Promise<void> {
  const store = new KeyStore(dataPath);
  const [before] = await store.readRecords();
  const key = before && (await store.readDiskKey(before));
  const source = sourceOf(dataPath, options);
  if (before === undefined || key === undefined || source.keyFile === "") return;
  const { recipient } = await askBackupKey(source);
  const record = await withBackupKey(before, key, recipient);
  await store.saveRecord(record);
  if (record.kind === "folder") attachRecord(dataPath, record);
  await store.saveConfirmedRecipient(recipient);
}

/** Whether a folder contains only what a failed start leaves behind. A machine that has begun to join has a secret. */
function hasOnlyLogs(dataPath: string): boolean {
  if (!existsSync(dataPath) || existsSync(path.join(dataPath, dataFolderNames.run, "joining.secret"))) return false;
  return readdirSync(dataPath).every((name) => name === dataFolderNames.run);
}

async function chooseBackupKey(dataPath: string, options: NewFolderOptions) {
  const { cluster, settings } = options;
  const source = sourceOf(dataPath, options);
  const { backupRecipient = "", isBackupKeySaved = false } = cluster ?? {};
  if (isBackupKeySaved) return { recipient: backupRecipient, isConfirmed: false };
  const mayCreate = backupRecipient === "" && settings.restore === "";
  const { recipient } = await (mayCreate ? askOrCreateBackupKey(source) : askBackupKey(source));
  if (backupRecipient === "" || recipient === backupRecipient) return { recipient, isConfirmed: true };
  throw new HoldfastError(
    "invalidArgument",
    `This is not the cluster's current backup key, whose public key ends in ${backupRecipient.slice(-8)}. Nothing was changed.`,
  );
}

function sourceOf(dataPath: string, { settings, callerDirectory, signal }: NewFolderOptions): KeySource {
  const { restore, restoreKeyFile, unlockCommand } = settings;
  const besideBackup = path.resolve(callerDirectory, restore, dataFolderNames.backupKey);
  const ofRestore =
    restoreKeyFile === "" ? [besideBackup].find(existsSync) : path.resolve(callerDirectory, restoreKeyFile);
  return { keyFile: restore === "" ? "" : (ofRestore ?? ""), unlockCommand, dataPath, signal };
}
