import { dayMs } from "@holdfast/base";
import { expect, test } from "vitest";
import { nextRequest, withPage, type LoadedPhotos, type PageRequest, type Photo } from "./loaded-photos.ts";
import { dateOf, positionAt } from "./timeline-date.ts";
import { bottomOf, layOut, rowBeside } from "./timeline-layout.ts";

const photo = (id: number, shownMs = 0): Photo => ({
  id,
  timeMs: id,
  shownMs,
  aspect: 0.6 + (id % 4) / 3,
  folderPath: "/",
  generation: 0,
});

/** Loads pages of three photos from `ids`, which are descending, until all loaded photos are current. */
function settle(ids: number[], generation: number, known?: LoadedPhotos, start?: PageRequest) {
  let loaded = known;
  for (;;) {
    const request = loaded ? nextRequest(loaded, new Set(loaded.photos.map(({ id }) => id)), generation) : start;
    if (request === undefined) return loaded;
    const afterMs = request.after?.timeMs ?? Infinity;
    const rest = request.isAscending ? ids.filter((id) => id > afterMs).reverse() : ids.filter((id) => id < afterMs);
    const photos = rest.slice(0, 3).map((id) => ({ ...photo(id), generation }));
    loaded = withPage(loaded, request, { photos, hasMore: rest.length > 3, generation });
  }
}

test("a timeline grows in both directions from a jump, and follows changes anywhere", () => {
  let loaded: LoadedPhotos | undefined;
  const states = [[90, 80, 70, 60, 50, 40, 30, 20, 10], [99, 98, 97, 96, 80, 55, 54, 53, 52, 10, 5], [], [7]];
  for (const [generation, ids] of states.entries()) {
    loaded = settle(ids, generation, loaded, { after: photo(45) });
    expect(loaded?.photos.map(({ id }) => id)).toEqual(ids);
  }
});

test("after a change, only the photos near the screen are reloaded", () => {
  const loaded = { photos: [9, 8, 7, 6].map((id) => photo(id)), hasNewer: true, hasOlder: true, generation: 0 };
  expect(nextRequest(loaded, new Set([7]), 0)).toBeUndefined();
  expect(nextRequest(loaded, new Set([7]), 1)).toEqual({ after: photo(8) });
});

test("undated photos stay behind older photos that have a date", () => {
  const photos = [photo(1), { ...photo(9), isUndated: true }];
  expect(withPage(undefined, {}, { photos, hasMore: false, generation: 0 }).photos).toEqual(photos);
});

test("the date in a URL leads to its photo, or to the end of its year or day", () => {
  for (const isUndated of [false, true])
    expect(positionAt(dateOf({ isUndated, timeMs: -1500, id: 7 }))).toEqual({ isUndated, timeMs: -1000, id: 0 });
  const timesMs = ["2008", "2008-06-28", "undated", "June"].map((date) => positionAt(date)?.timeMs);
  expect(timesMs).toEqual([Date.UTC(2009, 0), Date.UTC(2008, 5, 29), Date.UTC(10_000, 0), undefined]);
});

test.each([390, 1100])("at %d px, short days share a line, and a long day fills its lines", (widthPx) => {
  const photos = [photo(1, 9 * dayMs), photo(2, 8 * dayMs), ...Array.from({ length: 30 }, (_, at) => photo(3 + at))];
  const lines = layOut(photos, widthPx);
  expect(lines.flatMap(({ tiles }) => tiles.map((tile) => tile.photo))).toEqual(photos);
  expect(lines[0]?.tiles.map(({ day }) => day?.length)).toEqual([1, 1]);
  for (const [above, { tiles, topPx }] of lines.slice(1, -1).entries()) {
    expect(Math.max(...tiles.map((tile) => tile.leftPx + tile.widthPx))).toBeCloseTo(widthPx, -0.4);
    expect(topPx).toBeGreaterThan(bottomOf(lines[above]));
  }
  expect([rowBeside(lines, 0, -1), rowBeside(lines, 0, 1), rowBeside(lines, 2, -1)]).toEqual([0, 2, 0]);
});
