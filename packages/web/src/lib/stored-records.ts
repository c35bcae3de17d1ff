/** Helps to keep drafts and uploads in the browser. The first view does not need this. */
import { basePath } from "./base-path.ts";
import { tryStorage } from "./browser-storage.ts";

/**
 * Whether a record in the browser's storage was made for this server, or for this link. Two servers under different
 * paths of one host name share that storage, and use the same ids for different files. Version 0.2.0 stored no path.
 */
export function isFromHere(record: { readonly basePath?: string | undefined }): boolean {
  return (record.basePath ?? basePath) === basePath;
}

/** Runs an operation on IndexedDB. Returns undefined if the browser lacks or blocks IndexedDB, or if it is full. */
export async function tryDatabase<Result>(operation: () => Promise<Result>): Promise<Result | undefined> {
  if (!tryStorage(() => indexedDB)) return undefined;
  try {
    return await operation();
  } catch (thrown) {
    // If a write fails, idb-keyval rejects with the error of its transaction, which is still null at that moment.
    if (thrown === null || thrown instanceof DOMException) return undefined;
    throw thrown;
  }
}

/** Asks the browser not to evict this site's storage. It may refuse, and cannot be asked over plain HTTP. */
export function requestPersistentStorage(): void {
  if (typeof navigator.storage?.persist === "function") void navigator.storage.persist();
}
