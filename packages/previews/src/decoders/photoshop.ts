import { findPhotoshopPicture } from "../core/photoshop.ts";
import { tiffOf } from "../core/tiff-file.ts";
import { DecodeFailure, runPlan, type SourceFile } from "./source-file.ts";
import { openJpeg, openPicture, toWebp } from "./webp.ts";

/** Larger images are not decoded; their embedded JPEG is used instead. */
const pixelBytesMax = 256 * 1024 * 1024;

/**
 * Decodes Photoshop files. Their merged image has the same pixel format as a TIFF, so only a TIFF header is added.
 */
export async function decodePhotoshop(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  const picture = await runPlan(file, findPhotoshopPicture(pixelBytesMax));
  if (picture === undefined) throw new DecodeFailure("unknown", "the file contains no merged image that can be shown");
  return toWebp(picture.kind === "jpeg" ? openJpeg(picture.bytes) : openPicture(tiffOf(picture.pixels)), sidePx);
}
