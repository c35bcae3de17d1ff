import { must } from "@holdfast/base";
import sharp from "sharp";
import { expect, test } from "vitest";
import { make } from "./make.ts";
import { fileInMemory } from "./source-file.ts";

const svg = (shapes: string) =>
  Buffer.from(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 80 10">${shapes}</svg>`);
const bar = (fill: string) => `<rect x="1" y="1" width="78" height="8" fill="${fill}"/>`;
const photo = () => sharp({ create: { width: 50, height: 100, channels: 3, background: "#000" } });

test.each([
  ["a dark SVG on white", async () => svg(`<script>alert(1)</script>${bar("#123")}`), [504, 84, 255]],
  ["a white SVG on a dark background", async () => svg(bar("#fff")), [504, 84, 0x1b]],
  [
    "a transparent WebP on white",
    () =>
      sharp(svg(bar("#123")))
        .webp({ lossless: true })
        .toBuffer(),
    [504, 84, 255],
  ],
  ["a JPEG without a margin", () => photo().jpeg().toBuffer(), [60, 120, 0]],
  ["a grey PNG without a margin", () => photo().toColourspace("b-w").png().toBuffer(), [60, 120, 0]],
])("renders %s, uncropped", async (_name, bytesOf, [width, height, cornerRed]) => {
  const png = sharp(must(await make(fileInMemory("logo", await bytesOf()), "logo"), "the logo is rendered"));
  expect(await png.metadata()).toMatchObject({ format: "png", width, height, hasAlpha: false });
  expect((await png.raw().toBuffer())[0]).toBe(cornerRed);
});

test("a small logo on an empty page fills the available space", async () => {
  const page = svg(`<rect x="30" y="4" width="8" height="2" fill="#123"/>`);
  const png = sharp(must(await make(fileInMemory("logo", page), "logo"), "the logo is rendered"));
  const { width, height } = await png.metadata();
  expect([width, height]).toEqual([504, 144]);
});

test.each([
  ["is not an image", Buffer.from("<html></html>")],
  ["shows nothing", svg(`<image width="80" height="10" href="logo.png"/>`)],
])("refuses a file that %s", async (_name, bytes) => {
  expect(await make(fileInMemory("logo", bytes), "logo")).toBeUndefined();
});
