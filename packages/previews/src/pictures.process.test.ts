import { execFileSync } from "node:child_process";
import { must } from "@holdfast/base";
import sharp, { type Sharp } from "sharp";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Wanted } from "./jobs.ts";
import { films, filesOfEachKind, type ExampleFile } from "./testing/files-of-each-kind.ts";
import { quadrantColours, quadrants, seen } from "./testing/quadrants.ts";
import { sourceOf } from "./testing/source-of.ts";
import { openThumbnailsForTest, type ThumbnailsForTest } from "./testing/thumbnails-for-test.ts";

let thumbnails: ThumbnailsForTest;
beforeAll(async () => {
  thumbnails = await openThumbnailsForTest();
});
afterAll(async () => thumbnails.stop());

const see = async (name: string, bytes: Uint8Array, wanted?: Wanted): Promise<unknown> => {
  const outcome = await thumbnails.ask(sourceOf(name, bytes), wanted);
  return outcome.kind === "made" ? seen(outcome.bytes) : outcome;
};

/** Generating a file takes as long as creating its thumbnails, so each file is generated only once. */
const madeByName = new Map<string, Uint8Array>();

async function showsItself({ name, make, small, large }: ExampleFile): Promise<void> {
  const bytes = await make();
  madeByName.set(name, bytes);
  expect(await see(name, bytes)).toEqual({ format: "webp", size: small, colours: quadrantColours });
  expect(await see(name, bytes, "large")).toEqual({ format: "webp", size: large, colours: quadrantColours });
}

describe("small and large, upright, in its colours", () => {
  test.each(filesOfEachKind)("$name", showsItself);

  const hasFfmpeg = (() => {
    try {
      execFileSync("ffmpeg", ["-version"], { stdio: "ignore" });
      return true;
    } catch {
      return false;
    }
  })();
  test.runIf(hasFfmpeg).each(films)("$name", showsItself);
});

/** How a camera stores a photo for each orientation value. Sharp mirrors before it rotates. */
const storedByOrientation: Readonly<Record<number, (upright: Sharp) => Sharp>> = {
  1: (upright) => upright,
  2: (upright) => upright.flop(),
  3: (upright) => upright.rotate(180),
  4: (upright) => upright.flip(),
  5: (upright) => upright.flop().rotate(270),
  6: (upright) => upright.rotate(270),
  7: (upright) => upright.flop().rotate(90),
  8: (upright) => upright.rotate(90),
};

test.each([1, 2, 3, 4, 5, 6, 7, 8])("a photo with orientation %i is shown upright", async (orientation) => {
  const upright = sharp(await quadrants(1200, 900).png().toBuffer());
  const stored = storedByOrientation[orientation]?.(upright) ?? upright;
  const bytes = await stored.withMetadata({ orientation }).jpeg().toBuffer();
  expect(await see("photo.jpg", bytes)).toMatchObject({ size: "512x384", colours: quadrantColours });
});

test("a HEIC with a broken embedded thumbnail, as Canon cameras write it, is decoded as a whole", async () => {
  const { make } = must(
    filesOfEachKind.find(({ name }) => name === "photo.heic"),
    "there is a HEIC",
  );
  const bytes = Buffer.from(await make());
  // Make the "ispe" box state the wrong size for the thumbnail.
  const size = bytes.indexOf(Buffer.from("6973706500000000" + "00000140" + "000000f0", "hex"));
  expect(size).toBeGreaterThan(0);
  bytes.writeUInt32BE(352, size + 8);
  expect(await see("photo.heic", bytes)).toEqual({ format: "webp", size: "512x384", colours: quadrantColours });
});

test("in a PCX with one bit a pixel, a set bit is white", async () => {
  // 16 by 2 pixels, without compression.
  const head = Buffer.alloc(128);
  head.set([10, 5, 0, 1, 0, 0, 0, 0, 15, 0, 1, 0]);
  head.set([255, 255, 255], 19);
  head.set([1, 2], 65);
  const [black, white] = [expect.stringMatching(/^\d\d?,/), expect.stringMatching(/^2\d\d,/)];
  const bytes = Buffer.concat([head, Buffer.of(0, 255, 255, 255)]);
  expect(await see("scan.pcx", bytes)).toMatchObject({ colours: [black, white, white, white] });
});

// BMP is excluded, because any bytes are valid pixel data in that format.
const damageable = filesOfEachKind.filter(({ name }) => name !== "old.bmp");

test.each(damageable)("$name, damaged: the failure is cached", async ({ name, make }) => {
  const bytes = new Uint8Array(madeByName.get(name) ?? (await make()));
  // The kind is still recognisable, but the rest is garbage.
  bytes.fill(0x55, 40);
  const source = sourceOf(name, bytes);
  // Some libraries cannot distinguish a damaged file from an unsupported variant of the format.
  const reason = /\.(jpg|png|pdf|odt)$/.test(name) ? "damaged" : expect.stringMatching(/^(damaged|unknown)$/);
  expect(await thumbnails.ask(source)).toMatchObject({ kind: "failed", reason });
  const readBytes = source.readBytes();
  expect(await thumbnails.ask(source)).toMatchObject({ kind: "failed", reason });
  expect(source.readBytes()).toBe(readBytes);
});
