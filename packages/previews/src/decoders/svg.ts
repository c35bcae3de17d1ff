import { DecodeFailure, readWhole, type SourceFile } from "./source-file.ts";
import { openPicture, toWebp } from "./webp.ts";

/** The largest SVG file that gets a thumbnail. Larger drawings take too long to render. */
const drawingBytesMax = 16 * 1024 * 1024;
/** The density, in pixels per inch, at which an SVG drawing is rendered at its declared size. */
const densityOfNamedSize = 72;

/**
 * Renders SVG directly at the requested size. The SVG cannot load external files, because librsvg loads them only from
 * the SVG's own folder, and an SVG in memory has no folder.
 */
export async function decodeSvg(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  if (file.sizeBytes > drawingBytesMax) throw new DecodeFailure("tooLarge", "the drawing is too large");
  const bytes = await readWhole(file);
  const { width, height } = await openPicture(bytes).metadata();
  const density = Math.min(Math.max((densityOfNamedSize * sidePx) / Math.max(width, height), 1), 100_000);
  return toWebp(openPicture(bytes, { density }), sidePx);
}
