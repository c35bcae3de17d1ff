import { encodeUtf8 } from "@holdfast/base";
import { expect, test } from "vitest";
import { SidecarIndex, takenAtMsIn } from "./takeout.ts";

const long = "Screenshot_20210314-101530_Some Application Name";
const uuid = "original_1d4caa6f-16c6-4c3d-901b-9387de10e528_";

/** The sidecars of one folder, each with the files that it describes. */
const folder: Readonly<Record<string, readonly string[]>> = {
  "IMG_1.JPG.supplemental-metadata.json": ["IMG_1.JPG", "IMG_1-edited.JPG", "IMG_1-bearbeitet.JPG", "IMG_1.MP4"],
  "IMG_1.JPG.supplemental-metadata(1).json": ["IMG_1(1).JPG", "IMG_1-edited(1).JPG", "IMG_1(1).MP4"],
  "IMG_2.HEIC.json": ["IMG_2.HEIC", "IMG_2.MOV", "IMG_2-modifié.jpg", "IMG_2-ha editado.HEIC"],
  "IMG_2.HEIC(2).json": ["IMG_2(2).HEIC"],
  "IMG_3.HEIC.json": ["IMG_3.HEIC"],
  "IMG_3.MP4.json": ["IMG_3.MP4"],
  "scan(1).png.supplemental-metadata.json": ["scan(1).png", "scan(1)-edited.png"],
  "old.json": ["old.jpg"],
  "PXL_20230101_101010123.MP.jpg.supplemental-met.json": ["PXL_20230101_101010123.MP.jpg", "PXL_20230101_101010123.MP"],
  "PXL_20210102_221126856.MP~2.jpg.json": ["PXL_20210102_221126856.MP~2.jpg", "PXL_20210102_221126856.MP~2"],
  "MVIMG_20180722_120942.jpg.json": ["MVIMG_20180722_120942.jpg", "MVIMG_20180722_120942"],
  "IMG_4.jpg.json": ["IMG_4.jpg", "IMG_4.MV"],
  "a name that leaves room for only one dot.jpeg..json": ["a name that leaves room for only one dot.jpeg"],
  "a name whose own extension is cut in half 1.jp.json": [
    "a name whose own extension is cut in half 1.jpg",
    "a name whose own extension is cut in half 1-edi.jpg",
  ],
  [`${long.slice(0, 46)}.json`]: [`${long}.png`, `${long.slice(0, 47)}.png`],
  [`${long.slice(0, 46)}(1).json`]: [`${long.slice(0, 47)}(1).png`],
  [`${uuid}.json`]: [`${uuid}P.jpg`, `${uuid}P(1).jpg`],
};

test("each photo and video finds its sidecar, and other files find none", () => {
  const index = new SidecarIndex<string>();
  for (const name of Object.keys(folder)) index.add(name, name);
  for (const [sidecar, names] of Object.entries(folder))
    for (const name of names) expect([name, index.find(name)]).toEqual([name, sidecar]);
  for (const name of ["IMG_1.PNG", "IMG_1(2).JPG", "IMG_10.JPG", "IMG_1-2.JPG", "IMG_2(1).MOV", "scan.png"])
    expect([name, index.find(name)]).toEqual([name, undefined]);
});

test("only a known time at which the photo was taken counts as its date", () => {
  const dateIn = (json: string) => takenAtMsIn(encodeUtf8(json));
  expect(dateIn('{"creationTime":{"timestamp":"9"},"photoTakenTime":{"timestamp":"1500000000"}}')).toBe(1.5e12);
  for (const time of ['{"timestamp":"0"}', '{"timestamp":"soon"}', '{"timestamp":[]}', "null", "{"])
    expect(dateIn(`{"photoTakenTime":${time}}`)).toBeUndefined();
});

test.each([
  [["HEIC", "JPG", "PNG"], "HEIC"],
  [["JPG", "PNG", "GIF"], "JPG"],
  [["PNG", "webp"], undefined],
])("among %j, the video of a live photo belongs to %s in any order", (extensions, expected) => {
  for (const order of [extensions, extensions.toReversed()]) {
    const index = new SidecarIndex<string>();
    for (const extension of order) index.add(`IMG_1.${extension}.json`, extension);
    expect(index.find("IMG_1.MP4")).toBe(expected);
  }
});
