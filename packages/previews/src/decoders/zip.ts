import { fallBack } from "./decoder-fallback.ts";
import { DecodeFailure, readWhole, type SourceFile } from "./source-file.ts";
import { openPicture, toWebpUnlessBlank } from "./webp.ts";
import { ZipArchive } from "./zip-archive.ts";

/** The paths at which apps store a preview image inside their zip-based documents, in order of preference. */
const pictureNames: readonly RegExp[] = [
  // Krita and OpenRaster store the image here at full size.
  /^mergedimage\.png$/,
  // OpenDocument and OpenRaster.
  /^Thumbnails\/thumbnail\.png$/,
  // Microsoft Office, if "Save Thumbnail" was enabled.
  /^docProps\/thumbnail\.(jpe?g|png)$/,
  // Pages, Numbers and Keynote.
  /^([^/]+\.(pages|numbers|key)\/)?preview\.jpg$/,
  /^([^/]+\.(pages|numbers|key)\/)?QuickLook\/Thumbnail\.jpg$/,
  // Sketch.
  /^previews\/preview\.png$/,
  // E-books, and music albums with a cover.
  /(^|\/)cover\.(jpe?g|png)$/i,
];
const pictureBytesMax = 64 * 1024 * 1024;

/**
 * Returns the embedded preview of a zip-based document. An Office file without a usable preview is rendered instead.
 * Returns undefined for other zips.
 */
export async function decodeZip(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const zip = await ZipArchive.open(file);
  const findEntry = (pattern: RegExp) => zip.entries.find(({ path }) => pattern.test(path));
  const stored = pictureNames.map(findEntry).find((entry) => entry !== undefined);
  // A blank preview is ignored, because libraries that write Office files copy the white preview of their template.
  const preview =
    stored && (async () => toWebpUnlessBlank(openPicture(await zip.read(stored, pictureBytesMax)), sidePx));
  const main = findEntry(/^(word\/document|xl\/workbook|ppt\/presentation)\d*\.xml$/);
  if (main === undefined) return preview?.();
  const folder = main.path.split("/")[0] as "word" | "xl" | "ppt";
  return (await preview?.().catch(fallBack)) ?? (await import("./office.ts")).decodeOffice(zip, { folder, sidePx });
}

/**
 * Reports a password-protected Office file as locked. Such a file is not a zip, but a compound file with the stream
 * "EncryptedPackage" (MS-OFFCRYPTO, 2.3.4.4).
 */
export async function refuseLockedOffice(file: SourceFile): Promise<undefined> {
  if (Buffer.from(await readWhole(file)).includes("EncryptedPackage", 0, "utf16le"))
    throw new DecodeFailure("locked", "the document is encrypted");
  return undefined;
}
