import { readFile } from "node:fs/promises";
import path from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { threePages } from "./testing/files-of-each-kind.ts";
import { quadrants } from "./testing/quadrants.ts";
import { sourceOf } from "./testing/source-of.ts";
import { openThumbnailsForTest, type ThumbnailsForTest } from "./testing/thumbnails-for-test.ts";

let thumbnails: ThumbnailsForTest;
beforeAll(async () => {
  thumbnails = await openThumbnailsForTest();
});
afterAll(async () => thumbnails.stop());

async function tagsOf(name: string, bytes: Uint8Array): Promise<unknown> {
  const outcome = await thumbnails.ask(sourceOf(name, bytes), "tags");
  return outcome.kind === "made" ? JSON.parse(Buffer.from(outcome.bytes).toString()) : outcome;
}
const fixture = (name: string): Promise<Uint8Array> => readFile(path.join(import.meta.dirname, "../testdata", name));

test("a photo has its displayed size, its camera and its time", async () => {
  const exif = {
    IFD0: { Make: "Canon", Model: "Canon EOS R5" },
    IFD2: { DateTimeOriginal: "2024:05:01 12:00:00", OffsetTimeOriginal: "+02:00" },
  };
  const photo = await quadrants(400, 300).withExif(exif).withMetadata({ orientation: 6 }).jpeg().toBuffer();
  expect(await tagsOf("a.jpg", photo)).toEqual({
    widthPx: 300,
    heightPx: 400,
    camera: "Canon EOS R5",
    takenAtMs: Date.UTC(2024, 4, 1, 10),
    takenAtOffsetMinutes: 120,
  });
});

test("a JPEG has its tags also behind much metadata", async () => {
  const photo = await quadrants(64, 48)
    .withExif({ IFD0: { Model: "One" } })
    .jpeg()
    .toBuffer();
  const comment = Buffer.concat([Buffer.from("fffeea62", "hex"), Buffer.alloc(60_000)]);
  const bytes = Buffer.concat([photo.subarray(0, 2), comment, comment, photo.subarray(2)]);
  expect(await tagsOf("a.jpg", bytes)).toEqual({ widthPx: 64, heightPx: 48, camera: "One" });
});

test("a TIFF has its number of pages", async () => {
  expect(await tagsOf("a.tif", await threePages())).toEqual({ widthPx: 8, heightPx: 6, pageCount: 3 });
});

test("a song has the full name of the band, and the correct length even if the file does not state it", async () => {
  expect(await tagsOf("song.mp3", await fixture("song.mp3"))).toMatchObject({
    title: "Quarters",
    artist: "AC/DC",
    album: "Colours",
    durationMs: 1014,
  });
});

test("a video has its codecs", async () => {
  expect(await tagsOf("film.mp4", await fixture("film.mp4"))).toMatchObject({
    title: "Quarters",
    videoCodec: "avc",
    widthPx: 320,
    heightPx: 240,
    durationMs: 2000,
  });
});

test("a PDF has its number of pages", async () => {
  const pages = "2 0 obj<</Type/Pages/Kids[3 0 R 4 0 R]/Count 2>>endobj";
  const page = (id: number) => `${id} 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 9 9]>>endobj`;
  const pdf = [
    "%PDF-1.4",
    "1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj",
    pages,
    page(3),
    page(4),
    "trailer<</Root 1 0 R>>",
  ];
  expect(await tagsOf("a.pdf", Buffer.from(pdf.join("\n")))).toEqual({ pageCount: 2 });
});

test("a text file has no tags", async () => {
  expect(await tagsOf("a.txt", Buffer.from("hello"))).toEqual({ kind: "none" });
});
