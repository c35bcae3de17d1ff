import { toHex } from "@holdfast/base";
import { appPasswordsOf } from "./accounts/app-passwords/decide.ts";
import { uploadsOfUserSet, uploadTable } from "./files/tree/upload-tables.ts";
import { appPasswordTable } from "./kernel/app-passwords.ts";
import { orderedPage } from "./store/ordered-index.ts";
import type { TableReader } from "./store/tables.ts";
import { restOfTimeKey } from "./store/time-key.ts";

/**
 * Returns the folders that are referenced by an account's unfinished uploads and app passwords. The function reads one
 * row per upload and one per app password. The cost is bounded, because an account can have only a limited number of
 * each.
 */
export function foldersInUse(tables: TableReader, userId: number): ReadonlySet<number> {
  const uploads = orderedPage(tables, uploadsOfUserSet(userId), { offset: 0, limit: Infinity });
  const folderIds = [
    ...uploads.map((key) => tables.get(uploadTable, [toHex(restOfTimeKey(key))])?.parentId),
    ...appPasswordsOf(tables, userId).map((hash) => tables.get(appPasswordTable, [hash])?.folderId),
  ];
  return new Set(folderIds.filter((folderId) => folderId !== undefined));
}
