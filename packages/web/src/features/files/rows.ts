import { useEffect, useLayoutEffect, useMemo } from "react";
import { useThrottled } from "../../ui/use-throttled.ts";
import { folderPages, useDrive } from "./drive-store.ts";
import { loadAllRows, loadIds } from "./load-folder.ts";
import { comparisonOf, isServerOrder, type EntryOrder } from "./model/entry-order.ts";
import { emptyFolderPages, hasAllRows, idsOf } from "./model/folder-pages.ts";
import { rowsOfIds, rowsOfPages, type Rows } from "./model/rows.ts";

/** Folders with more entries than this are sorted again at most every `largeEveryMs`. */
const largeRows = 2000;
const largeEveryMs = 400;

/** The rows on screen if they were sorted in the browser, for event handlers. */
let sorted: { readonly folderId: number; readonly rows: Rows } | undefined;

/**
 * Returns the rows of a folder in the given order. The server only sorts by name, so other orders load the whole folder
 * and sort it here; until then the server's order is used.
 */
export function useRows(folderId: number, order: EntryOrder): Rows {
  const isSortedHere = !isServerOrder(order);
  const pages = useDrive((state) => state.folders.get(folderId)) ?? emptyFolderPages;
  const tick = useDrive((state) => (isSortedHere ? state.tick : 0));
  const total = pages.totalCount ?? 0;
  useEffect(() => {
    if (isSortedHere && total > 0) void loadAllRows(folderId);
  }, [isSortedHere, folderId, total, pages]);
  const now = useMemo(() => ({ pages, tick }), [pages, tick]);
  const source = useThrottled(now, isSortedHere && total > largeRows ? largeEveryMs : 0);
  const canSort = isSortedHere && hasAllRows(source.pages);
  const rows = useMemo(() => {
    if (!canSort) return undefined;
    const { entries } = useDrive.getState();
    const known = idsOf(source.pages).flatMap((id) => entries.get(id) ?? []);
    return rowsOfIds(known.sort(comparisonOf(order)).map(({ id }) => id));
  }, [canSort, source, order]);
  useLayoutEffect(() => {
    sorted = rows === undefined ? undefined : { folderId, rows };
    return () => {
      sorted = undefined;
    };
  }, [folderId, rows]);
  return useMemo(() => rows ?? rowsOfPages(pages), [rows, pages]);
}

/** As `useRows`, for event handlers. */
export function rowsOf(folderId: number): Rows {
  return sorted?.folderId === folderId ? sorted.rows : rowsOfPages(folderPages(folderId));
}

/** Returns the ids of all rows in a range; loads missing pages. */
export async function idsOfRows(folderId: number, firstRow: number, lastRow: number): Promise<readonly number[]> {
  if (sorted?.folderId !== folderId) return loadIds(folderId, firstRow, lastRow);
  const { rows } = sorted;
  return Array.from({ length: lastRow - firstRow + 1 }, (_, offset) => rows.idAt(firstRow + offset) ?? 0);
}
