import { existsSync } from "node:fs";
import path from "node:path";
import { dataFolderNames, HoldfastError } from "@holdfast/base";
import { sparePathOf } from "@holdfast/runtime";
import { findLockedFolder, lockedFolderError, readFolderEncryption } from "@holdfast/runtime/node";
import { helpPages } from "../help-pages.ts";
import type { KeyRecord } from "./disk-key.ts";
import { diskKeyName, hasUnlockFiles } from "./file-names.ts";
import type { KeyStore } from "./key-store.ts";
import { judgeFolder, type FolderState } from "./plan.ts";

/** Finds out in which state a data folder is, without writing anything. File system errors are passed on. */
export async function examineFolder(
  store: KeyStore,
): Promise<{ readonly state: FolderState; readonly records: readonly KeyRecord[] }> {
  const { dataPath } = store;
  // A folder inside a locked folder seems to be missing.
  const locked = findLockedFolder(dataPath);
  if (locked !== undefined && locked !== dataPath) throw lockedFolderError(locked);
  const { kind } = existsSync(dataPath) ? readFolderEncryption(dataPath) : ({ kind: "unencrypted" } as const);
  const records = await store.readRecords();
  const names = [diskKeyName, dataFolderNames.identity].flatMap((name) => [name, sparePathOf(name)]);
  const state = judgeFolder({
    encryption: kind === "locked" || kind === "unlocked" ? kind : "none",
    record: records[0]?.kind,
    hasUnlockFiles: hasUnlockFiles(dataPath),
    hasContent: names.some((name) => existsSync(path.join(dataPath, name))),
  });
  return { state, records };
}

/** Throws `precondition` for the states that no key can resolve. */
export function refuseUnusable({ dataPath, unlockFolder }: KeyStore, state: FolderState): void {
  const messages: Partial<Record<FolderState, string>> = {
    keyLost: `${dataPath} is encrypted and locked, but neither it nor ${unlockFolder} has an intact copy of its key. Nothing was changed. If another tool encrypted the folder, unlock it with that tool. Otherwise, see ${helpPages.encryption}.`,
    keyUnreadable: `${dataPath} is encrypted, but no intact copy of its key can be read from it or from ${unlockFolder}. Nothing was changed. Check the system's log for disk errors. The folder is still unlocked, but you may not be able to unlock it again, so copy it to another disk before you reboot.`,
    dataMissing: `${dataPath} contains no data, but ${unlockFolder} shows that this machine has encrypted data. Nothing was changed. Check that the disk is mounted. To start without the old data, delete both folders.`,
    mismatch: `${unlockFolder} shows that this machine's data was encrypted, but ${dataPath} is not encrypted with that key. Nothing was changed. Check that the right disk is mounted. If you have restored or copied the data, delete the files in ${unlockFolder}, and run \`holdfast encrypt\` again.`,
  };
  const message = messages[state];
  if (message !== undefined) throw new HoldfastError("precondition", message);
}
