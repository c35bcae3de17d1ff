import { recognise, type FileKind } from "../core/file-kind.ts";
import type { PictureJob } from "../thumbnails.ts";
import { readWhole, type SourceFile } from "./source-file.ts";
import { openJpeg, openPicture, toWebp } from "./webp.ts";

/** Returns a picture whose longer side is at most `sidePx`; undefined if this file has none. */
type Decoder = (file: SourceFile, sidePx: number) => Promise<Uint8Array | undefined>;

/** Each decoder's library is loaded when it is first needed. */
const decoders: Readonly<Record<FileKind, () => Promise<Decoder>>> = {
  jpeg: async () => async (file, sidePx) => toWebp(openJpeg(await readWhole(file)), sidePx),
  picture: async () => async (file, sidePx) => toWebp(openPicture(await readWhole(file)), sidePx),
  avif: async () => (await import("./avif.ts")).decodeAvif,
  svg: async () => (await import("./svg.ts")).decodeSvg,
  tiff: async () => (await import("./raw.ts")).decodeTiff,
  canonRaw: async () => (await import("./raw.ts")).decodeScannedRaw,
  fujifilmRaw: async () => (await import("./raw.ts")).decodeScannedRaw,
  heif: async () => (await import("./heif.ts")).decodeHeif,
  jpegXl: async () => (await import("./jpeg-xl.ts")).decodeJpegXl,
  photoshop: async () => (await import("./photoshop.ts")).decodePhotoshop,
  pdf: async () => (await import("./pdf.ts")).decodePdf,
  zip: async () => (await import("./zip.ts")).decodeZip,
  video: async () => (await import("./video.ts")).decodeVideo,
  music: async () => (await import("./music.ts")).decodeMusic,
};

const sidePxBySize = { small: 512, large: 2048 } as const;

/** Creates a thumbnail or reads tags; undefined if files of this kind have none. Errors: those of the decoder. */
export async function make(file: SourceFile, wanted: PictureJob): Promise<Uint8Array | undefined> {
  const kind = recognise(file.head, file.name);
  if (kind === undefined) return undefined;
  if (wanted !== "tags") return (await decoders[kind]())(file, sidePxBySize[wanted]);
  const { readTags } = await import("./tags.ts");
  const tags = await readTags(file, kind);
  return tags === undefined ? undefined : new TextEncoder().encode(JSON.stringify(tags));
}
