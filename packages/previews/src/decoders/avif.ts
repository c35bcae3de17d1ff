import { toWebpInSrgb } from "./named-colours.ts";
import { readWhole, type SourceFile } from "./source-file.ts";
import { openPicture } from "./webp.ts";

/** Decodes AVIF; of an animation, the still picture that it has for programs that don't play it. */
export async function decodeAvif(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  return toWebpInSrgb(openPicture(asStillAvif(await readWhole(file))), { head: file.head, sidePx });
}

/** Sharp refuses the brand of animations, although it can read their still picture. */
export function asStillAvif(bytes: Uint8Array): Uint8Array {
  if (Buffer.from(bytes.subarray(8, 12)).toString("latin1") !== "avis") return bytes;
  return Buffer.concat([bytes.subarray(0, 8), Buffer.from("avif"), bytes.subarray(12)]);
}
