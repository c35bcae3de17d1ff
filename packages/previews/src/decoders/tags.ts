import { BufferSource, Input, MP3 } from "mediabunny";
import type { IAudioMetadata } from "music-metadata";
import type { Metadata } from "sharp";
import type { FileKind } from "../core/file-kind.ts";
import { findRawPreview } from "../core/raw-preview.ts";
import { numberOf, textsOf, type Tags } from "../core/tags.ts";
import { takenAt } from "../core/taken-at.ts";
import { readTiffDirectories, type TiffDirectory } from "../core/tiff-directories.ts";
import { asStillAvif } from "./avif.ts";
import { fallBack } from "./decoder-fallback.ts";
import { readFilmTags } from "./film-tags.ts";
import { readSoundTags } from "./music.ts";
import { fileInMemory, readWhole, runPlan, type SourceFile } from "./source-file.ts";
import { openPicture } from "./webp.ts";

/**
 * Frames and pages are counted only in files up to this size, which is enough for more than four hours of music at
 * typical bitrates.
 */
const countedBytesMax = 256 * 1024 * 1024;
const exifTag = { make: 271, model: 272, dateTimeOriginal: 36867, offsetTimeOriginal: 36881 } as const;

/** Reads a file's tags. Returns undefined if files of this kind have none. */
export async function readTags(file: SourceFile, kind: FileKind): Promise<Tags | undefined> {
  switch (kind) {
    case "music":
      return musicTags(file);
    case "video":
      return readFilmTags(file);
    case "tiff":
      return tiffTags(file);
    case "rarePicture":
      return (await import("./rare-picture.ts")).readRarePictureTags(file);
    case "jpeg":
    case "picture":
    case "avif":
    case "heif":
      return pictureTags(file, kind);
    case "pdf":
      return { pageCount: await (await import("./pdf.ts")).countPdfPages(file) };
    default:
      return undefined;
  }
}

async function musicTags(file: SourceFile): Promise<Tags> {
  const { common, format } = await readSoundTags(file, { withCovers: false });
  // For ID3 v2.3 the library splits names at a slash, so that "AC/DC" becomes two artists. Join them again.
  const isCutAtSlash = format.tagTypes?.includes("ID3v2.3") === true && common.artists !== undefined;
  return {
    ...textsOf(isCutAtSlash ? { ...common, artist: common.artists?.join("/") ?? "" } : common),
    ...numberOf("year", common.year),
    ...numberOf("trackNumber", common.track.no),
    ...numberOf("durationMs", Math.round((await durationOf(file, format)) * 1000)),
    ...(format.codec === undefined ? {} : { audioCodec: format.codec }),
  };
}

/**
 * Returns the duration in seconds, or NaN if it is unknown. For an MP3 without a stated length, the library
 * extrapolates from the first frames, which is wrong for variable bitrates. In that case all frames are counted.
 */
async function durationOf(
  file: SourceFile,
  { container, codecProfile, duration }: IAudioMetadata["format"],
): Promise<number> {
  const isGuessed = container === "MPEG" && codecProfile === "CBR" && file.sizeBytes <= countedBytesMax;
  if (!isGuessed) return duration ?? Number.NaN;
  return new Input({ source: new BufferSource(await readWhole(file)), formats: [MP3] }).computeDuration();
}

/**
 * Reads the tags of a TIFF file or a TIFF-based raw file. The dimensions of a raw file are omitted, because such a file
 * states only the dimensions of its previews.
 */
async function tiffTags(file: SourceFile): Promise<Tags> {
  const tags = exifTags(await runPlan(file, readTiffDirectories()));
  if (file.sizeBytes > countedBytesMax || (await runPlan(file, findRawPreview(file.name))) !== "notRaw") return tags;
  const found = await metadataOf(await readWhole(file)).catch(fallBack);
  if (found === undefined) return tags;
  return { ...tags, widthPx: found.autoOrient.width, heightPx: found.autoOrient.height, pageCount: found.pages ?? 1 };
}

function metadataOf(bytes: Uint8Array): Promise<Metadata> {
  return openPicture(bytes, { limitInputPixels: false, failOn: "none" }).metadata();
}

async function pictureTags(file: SourceFile, kind: FileKind): Promise<Tags> {
  // A JPEG's metadata is at the start of the file, and is usually small.
  const atStart = kind === "jpeg" ? await metadataOf(file.head).catch(fallBack) : undefined;
  const { autoOrient, exif } = atStart ?? (await metadataOf(asStillAvif(await readWhole(file))));
  const size = { widthPx: autoOrient.width, heightPx: autoOrient.height };
  if (exif === undefined) return size;
  // Some EXIF blocks start with a six-byte "Exif" marker, which must be skipped.
  const start = exif.toString("latin1", 0, 4) === "Exif" ? 6 : 0;
  return { ...size, ...exifTags(await runPlan(fileInMemory("exif", exif), readTiffDirectories(start))) };
}

function exifTags(directories: readonly TiffDirectory[]): Tags {
  const textOf = (tag: number): string => {
    const values = directories.map((directory) => directory.get(tag));
    return values.find((value) => typeof value === "string")?.trim() ?? "";
  };
  const [maker, model] = [textOf(exifTag.make), textOf(exifTag.model)];
  // Many model names already start with the manufacturer's name.
  const camera = model.toLowerCase().startsWith(maker.toLowerCase().split(" ")[0] ?? "") ? model : `${maker} ${model}`;
  return {
    ...(camera.trim() === "" ? {} : { camera: camera.trim() }),
    ...takenAt({ dateTime: textOf(exifTag.dateTimeOriginal), offset: textOf(exifTag.offsetTimeOriginal) }),
  };
}
