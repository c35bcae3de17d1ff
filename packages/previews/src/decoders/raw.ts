import { findRawPreview, findScannedPreview, type RawPreview } from "../core/raw-preview.ts";
import { decodePicture } from "./picture.ts";
import { DecodeFailure, runPlan, type SourceFile } from "./source-file.ts";
import { openJpeg, toWebp, turned } from "./webp.ts";

/**
 * Decodes TIFF files and TIFF-based raw files. For a raw file it uses the embedded preview, because Sharp would use the
 * smallest image in the file.
 */
export async function decodeTiff(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  const preview = await runPlan(file, findRawPreview(file.name));
  if (preview === "notRaw") return decodePicture(file, sidePx);
  return decodePreview(file, preview, sidePx);
}

/** Decodes Canon (CR3) and Fujifilm raw files. */
export async function decodeScannedRaw(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  return decodePreview(file, await runPlan(file, findScannedPreview()), sidePx);
}

async function decodePreview(file: SourceFile, preview: RawPreview | undefined, sidePx: number): Promise<Uint8Array> {
  if (preview === undefined) throw new DecodeFailure("unknown", "the raw file contains no image that can be shown");
  const picture = openJpeg(await file.read(preview.range));
  const { orientation } = await picture.metadata();
  return toWebp(orientation === undefined ? turned(picture, preview.orientation) : picture, sidePx);
}
