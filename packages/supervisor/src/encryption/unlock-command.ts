/** `holdfast unlock`. */
import { existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import {
  dataFolderNames,
  HoldfastError,
  ignoreMissingFile,
  nodeFolderNames,
  parseObject,
  type MachineAwaitingUnlock,
  type UnlockReview,
} from "@holdfast/base";
import { ReviewWaitingRequestSchema } from "@holdfast/proto/encryption/v1/encryption";
import { addFolderKey, becomeUser, refuseConverting } from "@holdfast/runtime/node";
import { pidName } from "../run-lock.ts";
import { askBackupKey, type KeySource } from "./ask-backup-key.ts";
import { awaitKey } from "./await-key.ts";
import { openWithBackupKey, type KeyRecord } from "./disk-key.ts";
import { examineFolder, refuseUnusable } from "./examine-folder.ts";
import { KeyStore } from "./key-store.ts";
import { openMasterLink } from "./master-link.ts";

/**
 * Unlocks a folder with the backup key. An unlocked folder needs no key, unless `checksKey` is set. The machine then
 * tells the cluster that the administrator has that key. Errors: `precondition`, `denied` (wrong key), `cancelled`.
 */
export async function unlockWithBackupKey(source: KeySource, { checksKey }: { readonly checksKey: boolean }) {
  const store = new KeyStore(source.dataPath);
  refuseConverting(store.dataPath);
  const { state, records } = await examineFolder(store);
  // A key can repair an encrypted folder whose first start was interrupted.
  if (state !== "dataMissing" || records[0]?.kind !== "folder" || !checksKey) refuseUnusable(store, state);
  requireRecord(store, records);
  if (state === "unlocked" && !checksKey) return { wasLocked: false };
  const backupKey = await askBackupKey(source);
  const key = await openWithBackupKey(records, backupKey);
  becomeOwnerOf(store.dataPath);
  if (state === "locked") addFolderKey(store.dataPath, key);
  // An additional disk has neither a copy of the key nor a supervisor that would read these files.
  if (existsSync(path.join(store.dataPath, nodeFolderNames.identity))) return { wasLocked: state === "locked" };
  if ((await store.readDiskKey(records[0])) === undefined) await store.saveDiskKey(key);
  if ((await store.readConfirmedRecipient()) !== backupKey.recipient)
    await store.saveConfirmedRecipient(backupKey.recipient);
  return { wasLocked: state === "locked" };
}

/**
 * Returns the disk key as hex digits, without unlocking anything. It comes from the backup key if `keyFile` is set, and
 * otherwise from the unlocked folder, the masters or the unlock command. Errors: `precondition`, `denied`, `cancelled`.
 */
export async function obtainDiskKey(source: KeySource, report: (line: string) => void): Promise<string> {
  const store = new KeyStore(source.dataPath);
  const records = await store.readRecords();
  requireRecord(store, records);
  const hexOf = (key: Uint8Array | undefined): string => Buffer.from(key ?? []).toString("hex");
  if (source.keyFile) return hexOf(await openWithBackupKey(records, await askBackupKey(source)));
  const stored = await store.readDiskKey(records[0]);
  if (stored !== undefined) return hexOf(stored);
  let reported = "";
  const onWaiting = (reason: string): void => {
    if (reason !== reported) report(reason.replace("`holdfast unlock`", "`holdfast unlock --print --key-file -`"));
    reported = reason;
  };
  const { unlockCommand = "", signal = new AbortController().signal } = source;
  const options = { records, unlockCommand, signal, report, onWaiting, isUnlocked: () => false };
  return hexOf((await awaitKey({ ...options, access: await store.readAccess() })).key);
}

/** Approves machines at every master that answers, and returns the machines that are still waiting. */
export async function reviewWaiting(
  dataPath: string,
  approved: readonly MachineAwaitingUnlock[],
): Promise<UnlockReview> {
  becomeOwnerOf(dataPath);
  const text = await readFile(path.join(dataPath, dataFolderNames.machine), "utf8").catch(ignoreMissingFile);
  const { secret, masterIds } = parseObject(text ?? "") ?? {};
  const access = await new KeyStore(dataPath).readAccess();
  const hasMaster = Array.isArray(masterIds) && masterIds.length > 0;
  if (typeof secret !== "string" || !hasMaster) return { kind: "noMaster" };
  // Taking the machine's lock to find this out could make a supervisor that is just starting fail.
  const noAnswer = {
    kind: "noAnswer",
    isRunning: existsSync(path.join(dataPath, dataFolderNames.run, pidName)),
  } as const;
  // If the unlock folder was lost, the supervisor recreates it when it starts.
  if (access === undefined) return noAnswer;
  await using link = openMasterLink(access.authority);
  const request = create(ReviewWaitingRequestSchema, { secret, approved: [...approved] });
  const answers = await link.askAll(access.addresses, (client, call) => client.reviewWaiting(request, call));
  if (answers.length === 0) return noAnswer;
  const waiting = answers
    .flatMap((answer) => answer.waiting)
    .map(
      ({ machineId, name, address, lastHost }) =>
        [`${machineId} ${address}`, { machineId, name, address, lastHost }] as const,
    );
  const silentNames = answers[0]?.silentNames.filter((name) =>
    answers.every((each) => each.silentNames.includes(name)),
  );
  return { kind: "answered", waiting: [...new Map(waiting).values()], silentNames: silentNames ?? [] };
}

function requireRecord(store: KeyStore, records: readonly KeyRecord[]): asserts records is [KeyRecord, ...KeyRecord[]] {
  if (records.length > 0) return;
  const message = `Holdfast has not encrypted ${store.dataPath}. Nothing was changed. Specify the data folder with --data.`;
  throw new HoldfastError("precondition", message);
}

/** The service's user must be able to read new files, and could plant links that root must not follow. */
function becomeOwnerOf(dataPath: string): void {
  const owner = statSync(dataPath);
  if (process.getuid?.() === 0 && owner.uid !== 0) becomeUser(owner);
}
