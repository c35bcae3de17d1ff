import type { Sharp } from "sharp";
import { convertToSrgb, namedColourSpace, needsConversion } from "../core/colour-space.ts";
import { fitInto, openRgba, toWebp } from "./webp.ts";

/**
 * Like `toWebp`, but first converts the image to sRGB if `head`, the start of the file, specifies a colour space by
 * number. An embedded colour profile takes precedence over that number.
 */
export async function toWebpInSrgb(
  picture: Sharp,
  { head, sidePx }: { readonly head: Uint8Array; readonly sidePx: number },
): Promise<Uint8Array> {
  const space = namedColourSpace(Buffer.from(head).toString("latin1"));
  if (space === undefined || !needsConversion(space) || (await picture.metadata()).hasProfile)
    return toWebp(picture, sidePx);
  const { data, info } = await fitInto(picture, sidePx).ensureAlpha().raw().toBuffer({ resolveWithObject: true });
  convertToSrgb(data, space);
  return toWebp(openRgba(data, info.width, info.height), sidePx);
}
