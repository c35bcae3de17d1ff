/** Makes valid files whose previews need much memory. */
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import sharp from "sharp";
import { docxOf, pdfOf, run } from "./documents.ts";
import { quadrants } from "./quadrants.ts";

export interface LargeFile {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** The last part of each preview's URL. */
  readonly previews: readonly string[];
}

const thumbnails = ["thumbnail?size=small", "thumbnail?size=large"];

/** Returns files that people commonly store. The documents and the scan contain `word`. It requires ffmpeg. */
export async function ordinaryLargeFiles(word: string): Promise<readonly LargeFile[]> {
  const lines = Array.from({ length: 8 }, (_, line) => `Line ${line} mentions the ${word}.`);
  const paragraphs = Array.from({ length: 50 }, () => lines.map((line) => `<w:p>${run(line)}</w:p>`).join(""));
  const heic = await readFile(path.join(import.meta.dirname, "../../testdata/phone.heic"));
  return [
    { name: "12 megapixels.jpg", bytes: await photo(4032, 3024, false), previews: thumbnails },
    { name: "24 megapixels, progressive.jpg", bytes: await photo(6000, 4000, true), previews: thumbnails },
    { name: "24 megapixels.heic", bytes: heic, previews: thumbnails },
    { name: "4K.mp4", bytes: await video(), previews: [...thumbnails, "tags"] },
    { name: "book.pdf", bytes: pdfOf(...Array.from({ length: 40 }, () => lines)), previews: [...thumbnails, "text"] },
    { name: "report.docx", bytes: docxOf(paragraphs.join("")), previews: [...thumbnails, "text"] },
    { name: "scan.png", bytes: await scan(lines), previews: thumbnails },
  ];
}

/** Returns a progressive JPEG of 100 megapixels, which needs 300 MB to decode. */
export function panorama(): Promise<Uint8Array> {
  return quadrants(20_000, 5000).jpeg({ progressive: true }).toBuffer();
}

/** The noise makes the file as large as a real photo. */
async function photo(widthPx: number, heightPx: number, progressive: boolean): Promise<Uint8Array> {
  const noise = { type: "gaussian", mean: 128, sigma: 20 } as const;
  const tile = await sharp({ create: { width: 500, height: 500, channels: 3, background: "grey", noise } })
    .png()
    .toBuffer();
  return sharp({ create: { width: widthPx, height: heightPx, channels: 3, background: "grey" } })
    .composite([{ input: tile, tile: true }])
    .jpeg({ progressive })
    .toBuffer();
}

/** Returns an A4 page at 300 dpi. */
function scan(lines: readonly string[]): Promise<Uint8Array> {
  const texts = lines.map((line, index) => `<text x="200" y="${300 + index * 120}" font-size="60">${line}</text>`);
  const page = `<svg xmlns="http://www.w3.org/2000/svg" width="2480" height="3508">${texts.join("")}</svg>`;
  return sharp(Buffer.from(page)).flatten({ background: "white" }).png().toBuffer();
}

async function video(): Promise<Uint8Array> {
  const input = "-v error -f lavfi -i testsrc2=size=3840x2160:rate=5:duration=1";
  const output = "-c:v libx264 -preset ultrafast -movflags frag_keyframe+empty_moov -f mp4 pipe:1";
  const options = { encoding: "buffer", maxBuffer: 64 * 1024 * 1024 } as const;
  return (await promisify(execFile)("ffmpeg", `${input} ${output}`.split(" "), options)).stdout;
}
