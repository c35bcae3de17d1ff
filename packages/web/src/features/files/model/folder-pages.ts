/** The number of rows in a page, which is also the server's default. */
export const pageRowsMax = 200;

/** A loaded page of rows. A stale page is still shown, but is reloaded when it becomes visible. */
export interface FolderPage {
  readonly ids: readonly number[];
  readonly isStale: boolean;
  /** The log index at which the server read the page. Later changes from the change feed are applied on top. */
  readonly readAtIndex: number;
}

/**
 * The pages of a folder that have been loaded so far. The value is immutable, so the functions in this file return a
 * new one.
 */
export interface FolderPages {
  /** Undefined until the first page is loaded. */
  readonly totalCount: number | undefined;
  /** Log index of the latest change that was applied. */
  readonly changedAtIndex: number;
  readonly pages: ReadonlyMap<number, FolderPage>;
}

export const emptyFolderPages: FolderPages = { totalCount: undefined, changedAtIndex: 0, pages: new Map() };

/** Returns the id in a row, or undefined if its page is not loaded. */
export function idAtRow(folder: FolderPages, rowIndex: number): number | undefined {
  return folder.pages.get(Math.floor(rowIndex / pageRowsMax))?.ids[rowIndex % pageRowsMax];
}

/** Returns the row of an id, or undefined if it is not in a loaded page. */
export function rowOfId(folder: FolderPages, id: number): number | undefined {
  for (const [pageNumber, page] of folder.pages) {
    const offset = page.ids.indexOf(id);
    if (offset >= 0) return pageNumber * pageRowsMax + offset;
  }
  return undefined;
}

/** Returns the missing and stale pages for the rows `startRow` to `endRow` (inclusive). */
export function pagesToFetch(folder: FolderPages, startRow: number, endRow: number): number[] {
  const lastRow = Math.min(endRow, (folder.totalCount ?? pageRowsMax) - 1);
  const pageOf = (row: number) => Math.floor(Math.max(0, row) / pageRowsMax);
  const needed: number[] = [];
  for (let page = pageOf(startRow); page <= pageOf(lastRow); page++) {
    if (folder.pages.get(page)?.isStale !== false) needed.push(page);
  }
  return needed;
}

/** Returns the failed pages that the folder still needs after `loadedPage` has arrived. */
export function pagesStillFailed(folder: FolderPages, failedPages: readonly number[], loadedPage: number): number[] {
  const needed = pagesToFetch(folder, 0, (folder.totalCount ?? 1) - 1);
  return failedPages.filter((page) => page !== loadedPage && needed.includes(page));
}

/** Adds a page from the server. It is marked as stale if it is older than the latest change. */
export function withPage(
  folder: FolderPages,
  pageNumber: number,
  answer: { readonly ids: readonly number[]; readonly totalCount: number; readonly readAtIndex: number },
): FolderPages {
  const hasMoved = folder.totalCount !== undefined && folder.totalCount !== answer.totalCount;
  const pages = new Map<number, FolderPage>();
  const lastPage = Math.max(0, Math.ceil(answer.totalCount / pageRowsMax) - 1);
  for (const [number, page] of folder.pages) {
    if (number <= lastPage) pages.set(number, hasMoved ? { ...page, isStale: true } : page);
  }
  pages.set(pageNumber, {
    ids: answer.ids,
    isStale: answer.readAtIndex < folder.changedAtIndex,
    readAtIndex: answer.readAtIndex,
  });
  return { ...folder, totalCount: answer.totalCount, pages };
}

/** Marks all pages as stale. Their rows remain visible until they are reloaded. */
export function withAllStale(folder: FolderPages): FolderPages {
  const pages = new Map<number, FolderPage>();
  for (const [number, page] of folder.pages) pages.set(number, { ...page, isStale: true });
  return { ...folder, pages };
}

/** Marks the pages that were loaded before `index` as stale. The change feed starts at that index. */
export function withFeedFrom(folder: FolderPages, index: number): FolderPages {
  const pages = new Map<number, FolderPage>();
  for (const [number, page] of folder.pages)
    pages.set(number, page.readAtIndex < index ? { ...page, isStale: true } : page);
  return { ...folder, changedAtIndex: Math.max(index, folder.changedAtIndex), pages };
}

/** Notes that the change at a log index was applied, so that older responses are recognised as stale. */
export function withChangeAt(folder: FolderPages, index: number): FolderPages {
  return index <= folder.changedAtIndex ? folder : { ...folder, changedAtIndex: index };
}

/**
 * Removes an entry and moves the following rows up. A page becomes stale if it would need a row from a page that is not
 * loaded.
 */
export function withoutId(folder: FolderPages, id: number): FolderPages {
  const row = rowOfId(folder, id);
  if (folder.totalCount === undefined) return folder;
  if (row === undefined)
    return isComplete(folder) ? folder : withAllStale({ ...folder, totalCount: Math.max(0, folder.totalCount - 1) });
  return splice(folder, { row, removedCount: 1, inserted: [] });
}

/**
 * Inserts an entry before the first loaded entry for which `isBefore` is true. If its position may be in a page that is
 * not loaded, all pages become stale.
 */
export function withInsertedId(folder: FolderPages, id: number, isBefore: (knownId: number) => boolean): FolderPages {
  if (folder.totalCount === undefined || rowOfId(folder, id) !== undefined) return folder;
  const row = findInsertionRow(folder, isBefore);
  if (row === undefined) return withAllStale({ ...folder, totalCount: folder.totalCount + 1 });
  return splice(folder, { row, removedCount: 0, inserted: [id] });
}

/** Whether all rows are loaded and none is stale. */
export function isComplete(folder: FolderPages): boolean {
  return folder.totalCount !== undefined && pagesToFetch(folder, 0, folder.totalCount - 1).length === 0;
}

/** Whether all rows are loaded, including stale ones. */
export function hasAllRows(folder: FolderPages): boolean {
  let known = 0;
  for (const page of folder.pages.values()) known += page.ids.length;
  return folder.totalCount !== undefined && known >= folder.totalCount;
}

/** All loaded ids in order. */
export function idsOf(folder: FolderPages): number[] {
  return [...folder.pages.keys()]
    .sort((left, right) => left - right)
    .flatMap((page) => folder.pages.get(page)?.ids ?? []);
}

/** Returns the row at which an entry belongs, or undefined if that may be in a page that is not loaded. */
function findInsertionRow(folder: FolderPages, isBefore: (knownId: number) => boolean): number | undefined {
  const numbers = [...folder.pages.keys()].sort((left, right) => left - right);
  let previous = -1;
  for (const number of numbers) {
    const ids = folder.pages.get(number)?.ids ?? [];
    const offset = ids.findIndex((known) => isBefore(known));
    if (offset > 0 || (offset === 0 && previous === number - 1)) return number * pageRowsMax + offset;
    if (offset === 0) return undefined;
    previous = number;
  }
  const knownCount = previous < 0 ? 0 : previous * pageRowsMax + (folder.pages.get(previous)?.ids.length ?? 0);
  return knownCount === folder.totalCount ? knownCount : undefined;
}

/**
 * Removes or inserts ids at a row. Loaded pages are refilled from that row up to the first page that is not loaded. Any
 * later pages keep their ids but are marked as stale, because their rows have shifted.
 */
function splice(
  folder: FolderPages,
  change: { readonly row: number; readonly removedCount: number; readonly inserted: readonly number[] },
): FolderPages {
  const totalCount = Math.max(0, (folder.totalCount ?? 0) - change.removedCount + change.inserted.length);
  const firstPage = Math.floor(change.row / pageRowsMax);
  const pages = new Map<number, FolderPage>();
  for (const [number, page] of folder.pages) if (number < firstPage) pages.set(number, page);
  const run: number[] = [];
  let next = firstPage;
  for (let page = folder.pages.get(next); page !== undefined; page = folder.pages.get(next)) {
    run.push(...page.ids);
    next += 1;
  }
  run.splice(change.row - firstPage * pageRowsMax, change.removedCount, ...change.inserted);
  for (let number = firstPage, taken = 0; taken < run.length || number === firstPage; number++, taken += pageRowsMax) {
    const ids = run.slice(taken, taken + pageRowsMax);
    const expectedCount = Math.min(pageRowsMax, totalCount - number * pageRowsMax);
    const isStale = folder.pages.get(number)?.isStale === true || ids.length < expectedCount;
    const readAtIndex = folder.pages.get(number)?.readAtIndex ?? folder.changedAtIndex;
    if (ids.length > 0 && number * pageRowsMax < totalCount) pages.set(number, { ids, isStale, readAtIndex });
  }
  for (const [number, page] of folder.pages) {
    if (number >= next && number * pageRowsMax < totalCount) pages.set(number, { ...page, isStale: true });
  }
  return { ...folder, totalCount, pages };
}
