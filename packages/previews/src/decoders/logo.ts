import type { FileKind } from "../core/file-kind.ts";
import { readWhole, type SourceFile } from "./source-file.ts";
import { openPicture, openRgba } from "./webp.ts";

/** The largest size of the logo without its margin. It is three times the size at which the logo is shown. */
const box = { width: 480, height: 120 } as const;
const marginPx = 12;
/** The density, in pixels per inch, at which an SVG drawing is rendered at its declared size. */
const densityOfNamedSize = 72;
/** Pixels with a higher luminance (0 to 255) are hard to see on white. */
const paleLuminanceMin = 215;
/** A logo gets a dark background if more than this share of its outline is pale. */
const paleShareMax = 0.5;
const opaqueAlphaMin = 128;

/**
 * Renders a PNG, JPEG, WebP or SVG file as a PNG that fits into `box`, without cropping it. A transparent logo is put on
 * a white background, or on a dark one if the logo is pale. It is therefore legible in dark mode and in any mail app.
 * Returns undefined for other kinds of file.
 */
export async function renderLogo(file: SourceFile, kind: FileKind): Promise<Uint8Array | undefined> {
  if (kind !== "picture" && kind !== "jpeg" && kind !== "svg") return undefined;
  const bytes = await readWhole(file);
  const declared = await openPicture(bytes).metadata();
  const scale = Math.min(box.width / declared.width, box.height / declared.height);
  const options = kind === "svg" ? { density: Math.min(Math.max(densityOfNamedSize * scale, 1), 100_000) } : {};
  const { data, info } = await openPicture(bytes, options)
    .autoOrient()
    .resize({ ...box, fit: "inside" })
    .toColourspace("srgb")
    .ensureAlpha()
    .raw()
    .toBuffer({ resolveWithObject: true });
  const logo = openRgba(data, info.width, info.height);
  const paleShare = paleShareOfOutline(data);
  if (paleShare === undefined) return logo.removeAlpha().png().toBuffer();
  const background = paleShare > paleShareMax ? "#1b1d20" : "#ffffff";
  const margins = { top: marginPx, right: marginPx, bottom: marginPx, left: marginPx };
  return logo
    .flatten({ background })
    .extend({ ...margins, background })
    .png()
    .toBuffer();
}

/**
 * Returns the share of pale pixels among the visible pixels that have a transparent pixel to their left or right. Only
 * these pixels touch the background. The result is undefined if no pixel is transparent.
 */
function paleShareOfOutline(rgba: Buffer): number | undefined {
  const isClear = (at: number) => (rgba[at + 3] ?? opaqueAlphaMin) < opaqueAlphaMin;
  let [clearCount, outlineCount, paleCount] = [0, 0, 0];
  for (let at = 0; at < rgba.length; at += 4) {
    if (isClear(at)) clearCount++;
    else if (isClear(at - 4) || isClear(at + 4)) {
      const luminance = 0.2126 * rgba.readUInt8(at) + 0.7152 * rgba.readUInt8(at + 1) + 0.0722 * rgba.readUInt8(at + 2);
      outlineCount++;
      if (luminance > paleLuminanceMin) paleCount++;
    }
  }
  return clearCount === 0 ? undefined : paleCount / Math.max(1, outlineCount);
}
