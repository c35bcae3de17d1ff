import type { Sharp } from "sharp";
import { convertToSrgb, namedColourSpace, needsConversion } from "../core/colour-space.ts";
import { fitInto, openPicture, toWebp } from "./webp.ts";

/** As `toWebp`, for a picture that may name its colours by number in `head`, the start of its file. A profile wins. */
export async function toWebpInSrgb(
  picture: Sharp,
  { head, sidePx }: { readonly head: Uint8Array; readonly sidePx: number },
): Promise<Uint8Array> {
  const space = namedColourSpace(Buffer.from(head).toString("latin1"));
  if (space === undefined || !needsConversion(space) || (await picture.metadata()).hasProfile)
    return toWebp(picture, sidePx);
  const { data, info } = await fitInto(picture, sidePx).ensureAlpha().raw().toBuffer({ resolveWithObject: true });
  convertToSrgb(data, space);
  return toWebp(openPicture(data, { raw: { width: info.width, height: info.height, channels: 4 } }), sidePx);
}
