/**
 * Finds EXIF, XMP and IPTC data by their signatures. Formats keep their metadata before or after the pixels, so this
 * works without a parser for each container.
 */
import { promisify } from "node:util";
import { brotliDecompress } from "node:zlib";
import { photoTags, type PhotoMetadata } from "../core/dates/photo-tags.ts";
import type { Tags } from "../core/tags.ts";
import { readDirectory, readTiffDirectories } from "../core/tiff-directories.ts";
import { fallBack } from "./decoder-fallback.ts";
import { fileInMemory, runPlan, type SourceFile } from "./source-file.ts";

/** How much is searched at each end of a file. */
const endBytes = 512 * 1024;
const blocksMax = 4;
/** What precedes the TIFF header of EXIF data in JPEG, HEIF and JPEG XL, in PNG, CR3, JPEG 2000 and Photoshop. */
const exifStart = /(?:^|Exif[^]{2,4}|eXIf|CMT[12]|Exif->JP2|8BIM[^]"[^]{6})(?=II\*|MM[^]\*)/g;
/** Apple's maker note has one big-endian directory after its header. */
const appleNote = { header: "Apple iOS\0", directoryAtBytes: 14, livePhotoTag: 17 };

/** Reads the tags in blocks of metadata. Earlier blocks take precedence, and the `known` directories come first. */
export async function tagsInBlocks(blocks: readonly Buffer[], known: PhotoMetadata["exif"] = []): Promise<Tags> {
  const exif = [...known];
  const texts: string[] = [];
  let livePhotoId: unknown;
  for (const block of blocks) {
    const [file, text] = [fileInMemory("metadata", block), block.toString("latin1")];
    texts.push(text);
    for (const match of [...text.matchAll(exifStart)].slice(0, blocksMax))
      exif.push(...(await runPlan(file, readTiffDirectories(match.index + match[0].length))));
    const noteAt = text.indexOf(appleNote.header);
    if (noteAt < 0) continue;
    const { directory } = await runPlan(file, readDirectory(noteAt, appleNote.directoryAtBytes, false));
    livePhotoId ??= directory.get(appleNote.livePhotoTag);
  }
  return { ...photoTags({ exif, text: texts.join("") }), ...(typeof livePhotoId === "string" && { livePhotoId }) };
}

/** Reads both ends of a file, as blocks for `tagsInBlocks`. */
export async function readEnds(file: SourceFile): Promise<Buffer[]> {
  const blocks: Buffer[] = [];
  for (const offsetBytes of new Set([0, Math.max(0, file.sizeBytes - endBytes)]))
    blocks.push(Buffer.from(await file.read({ offsetBytes, lengthBytes: endBytes })));
  return blocks;
}

/** Decompresses the metadata boxes in a part of a JPEG XL file. Source: ISO/IEC 18181-2, "Brotli-compressed box". */
export async function decompressBoxes(part: Buffer): Promise<Buffer[]> {
  const boxes: Buffer[] = [];
  const starts = part.toString("latin1").matchAll(/[^]{4}brob(Exif|xml )/g);
  for (const { index, 1: type = "" } of [...starts].slice(0, blocksMax)) {
    const compressed = part.subarray(index + 12, index + part.readUInt32BE(index));
    const content = await promisify(brotliDecompress)(compressed, { maxOutputLength: endBytes }).catch(fallBack);
    if (content !== undefined) boxes.push(Buffer.concat([Buffer.from(type), content]));
  }
  return boxes;
}
