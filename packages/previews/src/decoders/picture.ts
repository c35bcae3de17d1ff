import type { Sharp } from "sharp";
import { readPixelAspect } from "../core/pixel-aspect.ts";
import { toWebpInSrgb } from "./named-colours.ts";
import { readWhole, runPlan, type SourceFile } from "./source-file.ts";
import { encodeWebp, openJpeg, openPicture, toWebp } from "./webp.ts";

/** Decodes JPEG. */
export async function decodeJpeg(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  const picture = openJpeg(await readWhole(file));
  return (await withSquarePixels(file, picture, sidePx)) ?? toWebp(picture, sidePx);
}

/** Decodes PNG, GIF, WebP and TIFF. Only the first frame or page is used. */
export async function decodePicture(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  const picture = openPicture(await readWhole(file));
  return (await withSquarePixels(file, picture, sidePx)) ?? toWebpInSrgb(picture, { head: file.head, sidePx });
}

/** Returns the thumbnail of an image stretched to its true shape, or undefined if its pixels are already square. */
export async function withSquarePixels(
  file: SourceFile,
  picture: Sharp,
  sidePx: number,
): Promise<Uint8Array | undefined> {
  const aspect = await runPlan(file, readPixelAspect());
  if (aspect === 1) return undefined;
  const { width, height, orientation = 1 } = await picture.metadata();
  const sides = [width * Math.max(aspect, 1), height / Math.min(aspect, 1)];
  const factor = Math.min(1, sidePx / Math.max(...sides));
  // The EXIF orientations 5 to 8 swap width and height.
  const upright = orientation >= 5 ? sides.toReversed() : sides;
  const [widthPx, heightPx] = upright.map((side) => Math.max(1, Math.round(side * factor)));
  return encodeWebp(picture.autoOrient().resize(widthPx, heightPx, { fit: "fill" }));
}
