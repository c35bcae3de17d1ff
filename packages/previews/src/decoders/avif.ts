import { toWebpInSrgb } from "./named-colours.ts";
import { readWhole, type SourceFile } from "./source-file.ts";
import { openPicture } from "./webp.ts";

/**
 * Decodes an AVIF image. An animated AVIF includes a still image for programs that cannot play animations, and that
 * still image is used.
 */
export async function decodeAvif(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  return toWebpInSrgb(openPicture(asStillAvif(await readWhole(file))), { head: file.head, sidePx });
}

/**
 * Changes the brand of an animation to the brand of a still image, because Sharp refuses the animation brand even
 * though it can read the file.
 */
export function asStillAvif(bytes: Uint8Array): Uint8Array {
  if (Buffer.from(bytes.subarray(8, 12)).toString("latin1") !== "avis") return bytes;
  return Buffer.concat([bytes.subarray(0, 8), Buffer.from("avif"), bytes.subarray(12)]);
}
