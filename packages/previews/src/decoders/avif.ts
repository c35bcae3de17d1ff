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
 * Relabels an animated AVIF as a still image by changing the brand in its header. Sharp can read such a file, but
 * refuses it if it has the animation brand.
 */
export function asStillAvif(bytes: Uint8Array): Uint8Array {
  if (Buffer.from(bytes.subarray(8, 12)).toString("latin1") !== "avis") return bytes;
  return Buffer.concat([bytes.subarray(0, 8), Buffer.from("avif"), bytes.subarray(12)]);
}
