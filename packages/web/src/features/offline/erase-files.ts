import { appPath } from "../../lib/base-path.ts";
import { tryStorage } from "../../lib/browser-storage.ts";
import { tryDatabase } from "../../lib/stored-records.ts";
import { sessionKey } from "../auth/session-keys.ts";
import { deleteCopiesFromHere } from "../upload/saved-batches.ts";
import { cacheName } from "./model/worker-rules.ts";
import { readChosenIds, setChosen } from "./offline-store.ts";

/**
 * Erases the kept files, a waiting share, the copies of unsent files and the remembered session. Other apps on the same
 * host name keep their data.
 */
export async function eraseFiles(): Promise<void> {
  setChosen(readChosenIds(), false);
  await eraseCache("files");
  await eraseCache("share");
  await deleteCopiesFromHere();
  // This key is removed last, so that the next start repeats an erasure that was interrupted.
  tryStorage(() => localStorage.removeItem(sessionKey));
}

/** Erases the kept files or a waiting share. */
export async function eraseCache(content: "files" | "share"): Promise<void> {
  if ("caches" in window) await tryDatabase(() => caches.delete(cacheName(appPath, content)));
}
