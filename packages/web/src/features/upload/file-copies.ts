/**
 * Stores copies of the files that a phone is uploading in IndexedDB, so that an upload can continue at the next start
 * without the user choosing the files again. Every file that has not arrived has a record under the key
 * `<batch key>/<number>`. The record gets its content once the browser has copied it, so a record without content is a
 * file that must be chosen again. Nothing is stored if the browser refuses storage.
 */
import { createStore, delMany, entries, keys, promisifyRequest, setMany } from "idb-keyval";
import { freeStorageBytes } from "../../lib/browser-storage.ts";
import { t } from "../../lib/i18n.ts";
import { tryDatabase } from "../../lib/stored-records.ts";
import { isOffline } from "../../ui/chrome-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import type { MissingFile } from "./model/batch-progress.ts";

/** A file that has not been uploaded yet. */
export interface PendingFile {
  readonly folderPath: string;
  readonly file: File;
  /** The id of the first attempt. A visitor's upload repeats it, so that a file that has arrived is not stored twice. */
  readonly requestId: string;
}

/** The files of an interrupted batch that have not arrived. */
export interface StoredCopies {
  readonly copies: readonly (PendingFile & { readonly copyKey: string })[];
  readonly missing: readonly MissingFile[];
}

interface CopyRecord extends MissingFile {
  readonly lastModified: number;
  readonly requestId: string;
  readonly content?: Blob;
}

const store = createStore("holdfast-upload-copies", "files");

/** The free space that is assumed if the browser does not report it. */
const assumedFreeBytes = 1e9;

/** Copies a batch's files in the background, and returns the key of each copy. Both maps have the same keys. */
export function storeCopies(batchKey: string, files: ReadonlyMap<number, PendingFile>): ReadonlyMap<number, string> {
  const keyOf = (id: number) => `${batchKey}/${String(id).padStart(9, "0")}`;
  void tryDatabase(() => copy([...files].map(([id, pending]) => [keyOf(id), pending]))).then((isComplete) => {
    if (isComplete !== true && isOffline())
      showToast(t("Keep this page open until your files are uploaded"), {
        detail: t("The browser has too little space to store all of them for later."),
        isError: true,
      });
  });
  return new Map([...files.keys()].map((id) => [id, keyOf(id)]));
}

/** Copies the files that fit into half of the free space, one at a time. Returns whether all of them did. */
async function copy(files: readonly (readonly [string, PendingFile])[]): Promise<boolean> {
  const recordOf = ({ folderPath, file, requestId }: PendingFile) => ({
    folderPath,
    requestId,
    name: file.name.normalize("NFC"),
    lastModified: file.lastModified,
  });
  await setMany(
    files.map(([copyKey, pending]) => [copyKey, recordOf(pending)]),
    store,
  );
  let allowedBytes = ((await freeStorageBytes()) ?? assumedFreeBytes) / 2;
  let isComplete = true;
  for (const [copyKey, pending] of files) {
    if (pending.file.size > allowedBytes) isComplete = false;
    else if (await replaceIfPresent(copyKey, { ...recordOf(pending), content: pending.file }))
      allowedBytes -= pending.file.size;
  }
  return isComplete;
}

/** Replaces a record, unless it was deleted because the file has arrived or the user has signed out. */
function replaceIfPresent(copyKey: string, record: CopyRecord): Promise<boolean> {
  return store("readwrite", async (records) => {
    const counting = records.count(copyKey);
    counting.onsuccess = () => counting.result > 0 && records.put(record, copyKey);
    await promisifyRequest(records.transaction);
    return counting.result > 0;
  });
}

/** Loads the files of a batch, in the order in which they were chosen. */
export async function loadCopies(batchKey: string): Promise<StoredCopies> {
  const all = (await tryDatabase(() => entries<string, CopyRecord>(store))) ?? [];
  const own = all.filter(([copyKey]) => batchKeyOf(copyKey) === batchKey);
  const copies = own.flatMap(([copyKey, { folderPath, name, lastModified, requestId, content }]) =>
    content === undefined
      ? []
      : { copyKey, folderPath, requestId, file: new File([content], name, { lastModified, type: content.type }) },
  );
  return { copies, missing: own.flatMap(([, record]) => (record.content === undefined ? record : [])) };
}

/** Deletes single copies. */
export function deleteCopies(copyKeys: string[]): Promise<void> {
  return tryDatabase(() => delMany(copyKeys, store));
}

/** Deletes the copies of the batches for which `isDeleted` returns true. */
export async function deleteBatchCopies(isDeleted: (batchKey: string) => boolean): Promise<void> {
  const copyKeys = (await tryDatabase(() => keys<string>(store))) ?? [];
  await deleteCopies(copyKeys.filter((copyKey) => isDeleted(batchKeyOf(copyKey))));
}

function batchKeyOf(copyKey: string): string {
  return copyKey.slice(0, copyKey.indexOf("/"));
}
