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

/** Decodes PNG, GIF, WebP and TIFF; of several frames or pages, the first. */
export async function decodePicture(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  const picture = openPicture(await readWhole(file));
  return (await withSquarePixels(file, picture, sidePx)) ?? toWebpInSrgb(picture, { head: file.head, sidePx });
}

/** Stretches the picture to its true shape. Undefined if its pixels are square already. */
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
  const upright = orientation >= 5 ? sides.toReversed() : sides;
  const [widthPx, heightPx] = upright.map((side) => Math.max(1, Math.round(side * factor)));
  return encodeWebp(picture.autoOrient().resize(widthPx, heightPx, { fit: "fill" }));
}
