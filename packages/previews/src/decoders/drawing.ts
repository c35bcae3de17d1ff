/** Decodes the preview images that CAD programs store in their files. A file without one has no thumbnail. */
import { mebibyte } from "@holdfast/base";
import { indexOfBytes, viewOf } from "../core/bytes.ts";
import { readCompoundStream } from "../core/compound-stream.ts";
import { decodePicture } from "./picture.ts";
import { fileInMemory, runPlan, type SourceFile } from "./source-file.ts";

const previewBytesMax = 4 * mebibyte;
const dwgSentinel = "1f256d07d43628289d57ca3f9d44102b";
const dwgImageType = { bitmap: 2, png: 6 };

/** Reads AutoCAD R13 and later. Source: Open Design Specification for .dwg files, "Data section AcDb:Preview". */
export async function decodeDwg(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const list = Buffer.from(await file.read({ offsetBytes: viewOf(file.head).getUint32(13, true), lengthBytes: 128 }));
  if (list.toString("hex", 0, 16) !== dwgSentinel) return undefined;
  for (let index = 0; index < list.readUInt8(20); index++) {
    const at = 21 + 9 * index;
    const range = { offsetBytes: list.readUInt32LE(at + 1), lengthBytes: list.readUInt32LE(at + 5) };
    if (range.lengthBytes === 0 || range.lengthBytes > previewBytesMax) continue;
    if (list[at] === dwgImageType.bitmap || list[at] === dwgImageType.png)
      return decodePreview(await file.read(range), sidePx);
  }
  return undefined;
}

/** The preview is the last section of a DXF file, and consists of hexadecimal lines with the group code 310. */
export async function decodeDxf(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const lengthBytes = Math.min(file.sizeBytes, previewBytesMax);
  const tail = Buffer.from(await file.read({ offsetBytes: file.sizeBytes - lengthBytes, lengthBytes }));
  const section = tail.toString("latin1").split("\nTHUMBNAILIMAGE")[1]?.split("ENDSEC")[0] ?? "";
  const hex = Array.from(section.matchAll(/^310\r?\n([\da-f]+)/gim), ([, line]) => line).join("");
  return hex === "" ? undefined : decodePreview(Buffer.from(hex, "hex"), sidePx);
}

/** Revit's projects, families and templates have a stream in which a PNG image follows an undocumented header. */
export async function decodeRevit(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const stream = (await runPlan(file, readCompoundStream("RevitPreview4.0"))) ?? new Uint8Array();
  const at = indexOfBytes(stream, [0x89, 0x50, 0x4e, 0x47]);
  return at < 0 ? undefined : decodePreview(stream.subarray(at), sidePx);
}

/** Decodes a PNG image, or a Windows bitmap without its file header. */
async function decodePreview(image: Uint8Array, sidePx: number): Promise<Uint8Array> {
  if (image[0] === 0x89) return decodePicture(fileInMemory("preview.png", image), sidePx);
  const view = viewOf(image);
  const depthBits = view.getUint16(14, true);
  const colourCount = view.getUint32(32, true) || (depthBits <= 8 ? 2 ** depthBits : 0);
  const header = Buffer.alloc(14);
  header.write("BM");
  header.writeUInt32LE(header.length + image.length, 2);
  header.writeUInt32LE(header.length + view.getUint32(0, true) + 4 * colourCount, 10);
  const { decodeRarePicture } = await import("./rare-picture.ts");
  return decodeRarePicture(fileInMemory("preview.bmp", Buffer.concat([header, image])), sidePx);
}
