import { expect, test } from "vitest";
import { isSystemPath, photoTagsOf, timeOf } from "./photo.ts";

const nowMs = Date.UTC(2027, 0);
const modified = "1965-07-01T00:00:00Z";

test.each([
  ["IMG-20240501-WA0001.jpg", {}, "2024-05-01T00:00:00"],
  ["VID_20240501_120304.mp4", {}, "2024-05-01T12:03:04"],
  ["20240501120304.jpg", {}, "2024-05-01T12:03:04"],
  ["PXL_20240501_120304567.jpg", {}, "2024-05-01T12:03:04Z"],
  ["Screenshot 2024-05-01 at 9.03.04 PM.png", {}, "2024-05-01T21:03:04"],
  ["Screenshot_2024-05-01-12-03-04.png", {}, "2024-05-01T12:03:04"],
  ["IMG_20240230.jpg", {}, modified],
  ["IMG_20870501.jpg", {}, modified],
  ["7fa20240501c3.jpg", {}, modified],
  ["19510612_10154893021_8837261_n.jpg", {}, modified],
  ["2024050177.jpg", {}, modified],
  ["20240501.jpg", { takenAtMs: Date.UTC(2019, 11, 31, 23), takenAtOffsetMinutes: 120 }, "2020-01-01T01:00:00"],
  ["20240501.jpg", { takenAtMs: Date.UTC(2099, 0) }, "2024-05-01T00:00:00"],
  ["a.jpg", { takenAtMs: -1e300, camera: {} }, modified],
])("%s with the tags %j was taken at %s", (name, tags, expected) => {
  const { timeMs, isUtc } = timeOf({ name, parentId: 1, modifiedAtMs: Date.parse(modified) }, photoTagsOf(tags, nowMs));
  expect(new Date(timeMs).toISOString().slice(0, 19) + (isUtc ? "Z" : "")).toBe(expected);
});

test("hidden files and the thumbnails of a NAS are not photos", () => {
  const paths = ["/a/._1.jpg", "/a/@eaDir/1.jpg/THUMB_M.jpg", "/.thumbnails/1.jpg", "/St. Ives/1.jpg"];
  expect(paths.filter((path) => !isSystemPath(path))).toEqual(["/St. Ives/1.jpg"]);
});
