import { CFB } from "@e965/xlsx";
import sharp from "sharp";
import { expect, test } from "vitest";
import { make } from "./make.ts";
import { fileInMemory } from "./source-file.ts";

const longs = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
const png = await sharp({ create: { width: 8, height: 4, channels: 3, background: "red" } })
  .png()
  .toBuffer();
/** The same image with a palette of blue and red. */
const bitmap = Buffer.concat([longs(40, 8, 4, 0x8_00_01, 0, 32, 0, 0, 2, 0, 0xff, 0xff_00_00), Buffer.alloc(32, 1)]);

function dwgOf(type: number, image: Buffer): Buffer {
  const header = [
    Buffer.from("AC1032"),
    Buffer.alloc(7),
    longs(17),
    Buffer.from("1f256d07d43628289d57ca3f9d44102b", "hex"),
  ];
  return Buffer.concat([
    ...header,
    longs(0),
    Buffer.of(2, 1),
    longs(0, 6),
    Buffer.of(type),
    longs(56, image.length),
    image,
  ]);
}

function revitOf(streams: Record<string, Buffer>): Buffer {
  const library = CFB as {
    utils: { cfb_new(): unknown; cfb_add(file: unknown, name: string, content: Buffer): void };
    write(file: unknown): Buffer;
  };
  const file = library.utils.cfb_new();
  for (const [name, content] of Object.entries(streams)) library.utils.cfb_add(file, name, content);
  return Buffer.from(library.write(file));
}

const revitPreview = (headerBytes: number) => ({ "RevitPreview4.0": Buffer.concat([Buffer.alloc(headerBytes), png]) });
const hexLines = bitmap.toString("hex").replaceAll(/.{1,64}/g, "310\r\n$&\r\n");

test.each([
  ["new.dwg", () => dwgOf(6, png)],
  ["old.dwt", () => dwgOf(2, bitmap)],
  [
    "plan.dxf",
    () => Buffer.from(`  0\r\nSECTION\r\n  2\r\nTHUMBNAILIMAGE\r\n 90\r\n80\r\n${hexLines}  0\r\nENDSEC\r\n`),
  ],
  ["door.rfa", () => revitOf(revitPreview(100))],
  ["house.rvt", () => revitOf({ Model: Buffer.alloc(17_000_000), ...revitPreview(5000) })],
])("%s shows its embedded image", async (name, bytesOf) => {
  const thumbnail = await make(fileInMemory(name, bytesOf()), "small");
  const { data, info } = await sharp(thumbnail).raw().toBuffer({ resolveWithObject: true });
  expect([info.width / info.height, ...data.subarray(0, 3).map((value) => value >> 7)]).toEqual([2, 1, 0, 0]);
});

test.each([
  ["plan.dwg", dwgOf(2, Buffer.of())],
  ["plan.dxf", Buffer.from("0\nEOF\n")],
  ["house.rvt", revitOf({ Model: png })],
])("%s without an image has no thumbnail", async (name, bytes) => {
  expect(await make(fileInMemory(name, bytes), "small")).toBeUndefined();
});

test("a Revit preview that is too long to be read completely is refused", async () => {
  const bytes = revitOf({ "RevitPreview4.0": Buffer.concat([png, Buffer.alloc(3_000_000)]) });
  await expect(make(fileInMemory("house.rvt", bytes), "small")).rejects.toThrow("too long");
});
