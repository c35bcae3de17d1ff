import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  emptyFolderPages,
  idAtRow,
  isComplete,
  pageRowsMax,
  pagesStillFailed,
  pagesToFetch,
  rowOfId,
  withAllStale,
  withPage,
  type FolderPages,
} from "./folder-pages.ts";
import { withoutId, withInsertedId, withFeedFrom, withChangeAt } from "./page-changes.ts";

const ids = (first: number, count: number) => Array.from({ length: count }, (_, step) => (first + step) * 10);

/** A folder with `total` entries, of which the given pages are loaded. Their ids are 0, 10, 20 and so on. */
function folderOf(total: number, pages: readonly number[]): FolderPages {
  let folder = emptyFolderPages;
  for (const page of pages)
    folder = withPage(folder, page, {
      ids: ids(page * pageRowsMax, Math.min(pageRowsMax, total - page * pageRowsMax)),
      totalCount: total,
      readAtIndex: 1,
    });
  return folder;
}

const before = (id: number) => (known: number) => id < known;

describe("folder pages", () => {
  test("loads the first page of an unknown folder, then only visible pages", () => {
    expect(pagesToFetch(emptyFolderPages, 0, 60)).toEqual([0]);
    const folder = folderOf(100_000, [0]);
    expect(pagesToFetch(folder, 0, 150)).toEqual([]);
    expect(pagesToFetch(folder, 50_000, 50_050)).toEqual([250]);
    expect(pagesToFetch(folder, 99_990, 100_040)).toEqual([499]);
  });

  test("an insertion shifts rows across page borders", () => {
    const folder = withInsertedId(folderOf(450, [0, 1, 2]), 1005, before(1005));
    expect(folder.totalCount).toBe(451);
    expect(rowOfId(folder, 1005)).toBe(101);
    expect(idAtRow(folder, 102)).toBe(1010);
    expect(idAtRow(folder, 200)).toBe(1990);
    expect(idAtRow(folder, 450)).toBe(4490);
    expect(isComplete(folder)).toBe(true);
  });

  test("a removal before a missing page only invalidates the rows after it", () => {
    const folder = withoutId(folderOf(1000, [0, 1, 4]), 50);
    expect(folder.totalCount).toBe(999);
    expect(idAtRow(folder, 5)).toBe(60);
    expect(pagesToFetch(folder, 0, 199)).toEqual([]);
    expect(pagesToFetch(folder, 200, 399)).toEqual([1]);
    expect(pagesToFetch(folder, 800, 999)).toEqual([4]);
  });

  test("an insertion into a missing page invalidates everything", () => {
    const folder = withInsertedId(folderOf(1000, [0, 4]), 5005, before(5005));
    expect(folder.totalCount).toBe(1001);
    expect(pagesToFetch(folder, 0, 10)).toEqual([0]);
  });

  test("a response that is older than a live change is shown but marked as stale", () => {
    const folder = withPage(withChangeAt(folderOf(10, [0]), 7), 0, { ids: ids(0, 10), totalCount: 10, readAtIndex: 6 });
    expect(pagesToFetch(folder, 0, 9)).toEqual([0]);
    const fresh = withPage(folder, 0, { ids: ids(0, 10), totalCount: 10, readAtIndex: 7 });
    expect(pagesToFetch(fresh, 0, 9)).toEqual([]);
  });

  test("a changed total marks the other pages as stale and drops the pages past the end", () => {
    const folder = withPage(folderOf(600, [0, 1, 2]), 0, { ids: ids(0, 200), totalCount: 390, readAtIndex: 2 });
    expect(new Set(folder.pages.keys())).toEqual(new Set([0, 1]));
    expect(folder.pages.get(1)?.isStale).toBe(true);
  });

  test("inserting a row twice, or into a folder that is not loaded, changes nothing", () => {
    const folder = folderOf(10, [0]);
    expect(withInsertedId(folder, 50, before(50))).toBe(folder);
    expect(withInsertedId(emptyFolderPages, 50, before(50))).toBe(emptyFolderPages);
    expect(withoutId(emptyFolderPages, 50)).toBe(emptyFolderPages);
  });

  test("the last row can be removed", () => {
    const folder = withoutId(folderOf(1, [0]), 0);
    expect(folder.totalCount).toBe(0);
    expect(idAtRow(folder, 0)).toBeUndefined();
  });

  test("any sequence of insertions and removals in a fully loaded folder matches a sorted list", () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.boolean(), fc.integer({ min: 0, max: 700 })), { maxLength: 60 }), (steps) => {
        let folder = folderOf(450, [0, 1, 2]);
        const model = new Set(ids(0, 450));
        for (const [isInsertion, id] of steps) {
          if (isInsertion) folder = withInsertedId(folder, id, before(id));
          else if (model.has(id)) folder = withoutId(folder, id);
          if (isInsertion) model.add(id);
          else model.delete(id);
        }
        const expected = [...model].sort((left, right) => left - right);
        expect(folder.totalCount).toBe(expected.length);
        expect(expected.map((_, row) => idAtRow(folder, row))).toEqual(expected);
      }),
    );
  });

  test("if the feed starts after a page was loaded, only that page is loaded again", () => {
    const folder = withPage(folderOf(450, [0, 1, 2]), 1, { ids: ids(200, 200), totalCount: 450, readAtIndex: 9 });
    expect(pagesToFetch(withFeedFrom(folder, 9), 0, 449)).toEqual([0, 2]);
    expect(pagesToFetch(withFeedFrom(folder, 1), 0, 449)).toEqual([]);
  });

  test("stale pages keep their rows", () => {
    const folder = withAllStale(folderOf(10, [0]));
    expect(idAtRow(folder, 3)).toBe(30);
    expect(pagesToFetch(folder, 0, 9)).toEqual([0]);
  });
});

test("a page stays failed until it loads or the folder no longer has it, even if other pages load", () => {
  const withFirstPage = (totalCount: number) => withPage(emptyFolderPages, 0, { ids: [], totalCount, readAtIndex: 1 });
  expect(pagesStillFailed(withFirstPage(600), [1, 2], 0)).toEqual([1, 2]);
  expect(pagesStillFailed(withFirstPage(600), [1, 2], 1)).toEqual([2]);
  expect(pagesStillFailed(withFirstPage(400), [1, 2], 0)).toEqual([1]);
});
