import { readFile } from "node:fs/promises";
import path from "node:path";
import sharp from "sharp";
import { quadrants } from "./quadrants.ts";

const testdata = path.join(import.meta.dirname, "../../testdata");
const fixture = (name: string) => (): Promise<Uint8Array> => readFile(path.join(testdata, name));

/** A file with the test image, and the expected sizes of its thumbnails. */
export interface ExampleFile {
  readonly name: string;
  readonly make: () => Promise<Uint8Array>;
  readonly small: string;
  readonly large: string;
}

const photo = { small: "512x384", large: "1200x900" } as const;

/** Small images are not enlarged. */
const little = { small: "320x240", large: "320x240" } as const;

/** One file of each kind that has thumbnails. */
export const filesOfEachKind: readonly ExampleFile[] = [
  { name: "photo.jpg", make: () => quadrants(1200, 900).jpeg().toBuffer(), ...photo },
  { name: "progressive.jpg", make: () => quadrants(1200, 900).jpeg({ progressive: true }).toBuffer(), ...photo },
  { name: "print.jpg", make: () => quadrants(1200, 900).toColourspace("cmyk").jpeg().toBuffer(), ...photo },
  { name: "wide gamut.jpg", make: () => quadrants(1200, 900).withIccProfile("p3").jpeg().toBuffer(), ...photo },
  { name: "photo.png", make: () => quadrants(1200, 900).png().toBuffer(), ...photo },
  { name: "deep.png", make: () => quadrants(1200, 900).toColourspace("rgb16").png().toBuffer(), ...photo },
  { name: "photo.webp", make: () => quadrants(1200, 900).webp().toBuffer(), ...photo },
  { name: "photo.gif", make: () => quadrants(1200, 900).gif().toBuffer(), ...photo },
  { name: "photo.avif", make: () => quadrants(1200, 900).avif({ effort: 0 }).toBuffer(), ...photo },
  { name: "wide gamut.avif", make: fixture("photo.avif"), ...photo },
  { name: "scan.tiff", make: () => quadrants(1200, 900).tiff({ compression: "lzw" }).toBuffer(), ...photo },
  { name: "animation.avif", make: avifWithBrandOfAnimations, ...little },
  { name: "fax.tif", make: () => quadrants(320, 120).tiff({ xres: 8, yres: 4 }).toBuffer(), ...little },
  { name: "old.bmp", make: bitmap, ...little },
  { name: "photo.heic", make: fixture("photo.heic"), small: "320x240", large: "1200x900" },
  { name: "rotated tiles.heic", make: fixture("rotated-tiles.heic"), ...photo },
  { name: "drawing.jxl", make: fixture("drawing.jxl"), ...photo },
  { name: "layers.psd", make: fixture("layers.psd"), ...little },
  { name: "print.psd", make: photoshopForPrint, ...little },
  { name: "photo.dng", make: async () => tiffRaw(await preview(), { orientation: 6 }), ...photo },
  { name: "photo.raf", make: async () => withHead("FUJIFILMCCD-RAW 0201", await preview()), ...photo },
  { name: "photo.cr3", make: async () => withHead("\0\0\0\x18ftypcrx \0\0\0\x01crx isom", await preview()), ...photo },
  { name: "drawing.svg", make: async () => Buffer.from(drawing), small: "512x384", large: "2048x1536" },
  { name: "page.pdf", make: async () => Buffer.from(page), small: "512x384", large: "2048x1536" },
  { name: "letter.odt", make: fixture("letter.odt"), ...little },
  { name: "song.mp3", make: fixture("song.mp3"), ...little },
];

/** These need ffmpeg. */
export const films: readonly ExampleFile[] = [
  { name: "film.mp4", make: fixture("film.mp4"), ...little },
  { name: "dark-start.mp4", make: fixture("dark-start.mp4"), ...little },
  { name: "film.avi", make: fixture("film.avi"), ...little },
];

/** A TIFF with three pages of 8 by 6 pixels. */
export function threePages(): Promise<Uint8Array> {
  return sharp({ create: { width: 8, height: 18, pageHeight: 6, channels: 3, background: "red" } })
    .tiff()
    .toBuffer();
}

async function avifWithBrandOfAnimations(): Promise<Uint8Array> {
  return (await quadrants(320, 240).avif({ effort: 0 }).toBuffer()).fill("avis", 8, 12);
}

/**
 * BMP stores rows from the bottom up and colours from blue to red, so its data is the mirrored image with the bytes in
 * reverse order.
 */
async function bitmap(): Promise<Uint8Array> {
  const mirrored = sharp(await quadrants(320, 240).png().toBuffer()).flop();
  const pixels = (await mirrored.removeAlpha().raw().toBuffer()).toReversed();
  const head = Uint32Array.of(54 + pixels.length, 0, 54, 40, 320, 240, 0x18_0001, 0, 0, 0, 0, 0, 0);
  return Buffer.concat([Buffer.from("BM"), Buffer.from(head.buffer), pixels]);
}

const rectangles = [
  ["rgb(220 30 30)", "0 0"],
  ["rgb(30 160 60)", "4 0"],
  ["rgb(40 70 140)", "0 3"],
  ["rgb(230 215 60)", "4 3"],
] as const;

const drawing = `<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 6">
${rectangles.map(([fill, at]) => `<path fill="${fill}" d="M${at}h4v3h-4z"/>`).join("")}</svg>`;

/** In PDF, y starts at the bottom and colours range from 0 to 1. Readers can reconstruct a missing object table. */
const painted = rectangles.map(([fill, at]) => {
  const colour = fill.match(/\d+/g)?.map((value) => Number(value) / 255) ?? [];
  const [left = 0, top = 0] = at.split(" ").map(Number);
  return `${colour.join(" ")} rg ${left} ${3 - top} 4 3 re f`;
});
const onPage = painted.slice(0, 3).join(" ");
/** The last rectangle is drawn as the value of a form field. */
const inField = painted.slice(3).join(" ");
const page = `%PDF-1.4
1 0 obj<</Type/Catalog/Pages 2 0 R/AcroForm<</Fields[5 0 R]>>>>endobj
2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj
3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 8 6]/Contents 4 0 R/Annots[5 0 R]>>endobj
4 0 obj<</Length ${onPage.length}>>stream
${onPage}
endstream endobj
5 0 obj<</Type/Annot/Subtype/Widget/FT/Tx/T(a)/F 4/Rect[4 0 8 3]/AP<</N 6 0 R>>>>endobj
6 0 obj<</Type/XObject/Subtype/Form/BBox[4 0 8 3]/Length ${inField.length}>>stream
${inField}
endstream endobj
trailer<</Root 1 0 R>>`;

const preview = (): Promise<Buffer> =>
  quadrants(1200, 900).jpeg({ quality: 100, chromaSubsampling: "4:4:4" }).toBuffer();

/** In these raw files, the large JPEG follows a proprietary header. */
function withHead(head: string, jpeg: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(head.padEnd(148, "\0"), "latin1"), jpeg, Buffer.alloc(70_000)]);
}

/** A raw file based on TIFF: one directory for sensor data, and one for a JPEG that was stored without rotation. */
async function tiffRaw(jpeg: Buffer, { orientation }: { readonly orientation: number }): Promise<Uint8Array> {
  const stored = await sharp(jpeg).rotate(270).jpeg({ quality: 100 }).toBuffer();
  const [first, second, dataAt] = [8, 8 + 2 + 7 * 12 + 4, 512];
  const file = Buffer.alloc(dataAt + stored.length + 1000);
  const directory = (at: number, next: number, fields: readonly (readonly [number, number])[]): void => {
    file.writeUInt16LE(fields.length, at);
    fields.forEach(([tag, value], index) => {
      const place = at + 2 + index * 12;
      file.writeUInt16LE(tag, place);
      file.writeUInt16LE(4, place + 2);
      file.writeUInt32LE(1, place + 4);
      file.writeUInt32LE(value, place + 8);
    });
    file.writeUInt32LE(next, at + 2 + fields.length * 12);
  };
  file.write("II*\0", "latin1");
  file.writeUInt32LE(first, 4);
  const sensor = { widthPx: 20, heightPx: 25, colourFilterArray: 32803, dataAt: dataAt + stored.length };
  directory(first, second, [
    [256, sensor.widthPx],
    [257, sensor.heightPx],
    [258, 16],
    [262, sensor.colourFilterArray],
    [273, sensor.dataAt],
    [274, orientation],
    [279, 1000],
  ]);
  directory(second, 0, [
    [513, dataAt],
    [514, stored.length],
  ]);
  stored.copy(file, dataAt);
  return file;
}

/** A compressed PSD file in CMYK with a colour profile. */
async function photoshopForPrint(): Promise<Uint8Array> {
  const [widthPx, heightPx] = [320, 240];
  const print = sharp(await quadrants(widthPx, heightPx).withIccProfile("cmyk").tiff().toBuffer());
  const { icc = Buffer.alloc(0) } = await print.metadata();
  const inks = await print.clone().pipelineColourspace("cmyk").toColourspace("cmyk").raw().toBuffer();
  const rows = Array.from({ length: 4 * heightPx }, (_, row) => {
    const [channel, y] = [Math.floor(row / heightPx), row % heightPx];
    const values = Array.from({ length: widthPx }, (_value, x) => 255 - (inks[(y * widthPx + x) * 4 + channel] ?? 0));
    // Runs of 80 equal values, because each colour's width is a multiple of that.
    return Buffer.from([0, 80, 160, 240].flatMap((x) => [257 - 80, values[x] ?? 0]));
  });
  const number = (value: number, lengthBytes: number): Buffer => {
    const bytes = Buffer.alloc(lengthBytes);
    bytes.writeUIntBE(value, 0, lengthBytes);
    return bytes;
  };
  const profile = [
    Buffer.from("8BIM"),
    number(1039, 2),
    number(0, 2),
    number(icc.length, 4),
    icc,
    Buffer.alloc(icc.length % 2),
  ];
  const size = [number(4, 2), number(heightPx, 4), number(widthPx, 4), number(8, 2), number(4, 2)];
  const resources = Buffer.concat(profile);
  const head = [Buffer.from("8BPS\0\x01\0\0\0\0\0\0", "latin1"), ...size, number(0, 4), number(resources.length, 4)];
  const merged = [number(1, 2), ...rows.map(({ length }) => number(length, 2)), ...rows];
  return Buffer.concat([...head, resources, number(0, 4), ...merged]);
}
