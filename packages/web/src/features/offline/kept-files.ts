/**
 * Stores the kept files and their list in one cache. Deleting that cache erases both at once, and an update that is
 * still running then writes to a cache that nobody can open.
 */
import { hourMs } from "@holdfast/base";
import { appPath } from "../../lib/base-path.ts";
import { tryDatabase } from "../../lib/stored-records.ts";
import { nowMs } from "../../lib/time.ts";
import { eraseCache } from "./erase-files.ts";
import type { KeptItem } from "./model/update-plan.ts";
import { cacheName, receivedAtHeader, sharePath } from "./model/worker-rules.ts";

const listPath = "kept-items";

/** Opens the cache, and reads the list and the paths of the contents. Errors: `DOMException`. */
export async function openKeptFiles() {
  const cache = await caches.open(cacheName(appPath, "files"));
  const items = ((await (await cache.match(appPath + listPath))?.json()) ?? []) as readonly KeptItem[];
  const paths = (await cache.keys()).map(({ url }) => new URL(url).pathname.slice(appPath.length));
  return {
    items,
    storedPaths: new Set(paths.filter((path) => path !== listPath)),
    writeItems: (next: readonly KeptItem[]) => cache.put(appPath + listPath, new Response(JSON.stringify(next))),
    /** The browser stores nothing unless the whole body arrives. */
    put: (path: string, content: Response) => cache.put(appPath + path, content),
    delete: (path: string) => cache.delete(appPath + path, { ignoreVary: true }),
  };
}

export type KeptFiles = Awaited<ReturnType<typeof openKeptFiles>>;

/** Returns the share that is waiting for the user. After an hour, somebody else may have the device, so it is erased. */
export async function findShare(): Promise<Response | undefined> {
  const share = await tryDatabase(() => caches.match(appPath + sharePath, { cacheName: cacheName(appPath, "share") }));
  if (share === undefined || nowMs() - Number(share.headers.get(receivedAtHeader)) < hourMs) return share;
  await eraseCache("share");
  return undefined;
}
