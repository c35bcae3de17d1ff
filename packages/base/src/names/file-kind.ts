/** The kinds of entries. The web app chooses the icon, colour and viewer by kind, and a search can filter by kind. */
export const fileKinds = [
  "folder",
  "picture",
  "video",
  "music",
  "pdf",
  "document",
  "sheet",
  "slides",
  "archive",
  "text",
  "code",
  "font",
  "drawing",
  "other",
] as const;
export type FileKind = (typeof fileKinds)[number];

const extensions: Readonly<Partial<Record<FileKind, string>>> = {
  picture:
    "jpg jpeg jpe jfif png apng gif webp avif svg bmp ico tif tiff heic heif hif jxl jp2 psd dng cr2 cr3 nef arw orf rw2 raf pef srw j2k jpf tga pcx ppm pgm pbm dds exr qoi xcf mpo ai eps",
  video: "mp4 m4v mov mkv webm avi mpg mpeg m2ts ogv wmv flv 3gp 3g2 m2t m2v vob asf rm rmvb mxf dv f4v divx ogm wtv",
  music: "mp3 flac wav ogg oga opus m4a m4b aac aiff aif wma ape",
  pdf: "pdf",
  document: "doc docx docm dotx odt odg rtf pages epub ps vsd vsdx vsdm",
  sheet: "xls xlsx xlsm xlsb xltx ods csv tsv numbers",
  slides: "ppt pptx pptm pps ppsx potx odp key",
  archive: "zip gz tar tgz xz zst tzst 7z rar bz2 iso dmg deb rpm jar",
  drawing: "dwg dwt dws dxf dwf dgn rvt rfa rte rft skp ifc step stp",
  font: "ttf otf woff woff2",
  text: "txt md markdown log tex bib srt vtt",
  code:
    "json json5 jsonl yaml yml toml ini conf xml xhtml html htm css scss less js mjs cjs jsx ts mts cts tsx vue svelte " +
    "py rb php pl lua go rs c h cc cpp hpp cs java kt kts swift scala clj ex exs erl hs ml r jl dart zig nim sh bash zsh fish ps1 bat " +
    "sql graphql proto diff patch env editorconfig gitignore gitattributes dockerfile makefile cmake gradle tf nix",
};

const kindByExtension = new Map<string, FileKind>();
for (const [kind, list] of Object.entries(extensions) as [FileKind, string][])
  for (const extension of list.split(" ")) kindByExtension.set(extension, kind);

/** TypeScript and MPEG transport streams share these extensions. */
const ambiguousExtension = /\.m?ts$/i;
const typeScriptBytesMax = 1e6;
/** The packet sizes of a transport stream, without and with timestamps. */
const packetSizesBytes = [188, 192];

interface Named {
  readonly name: string;
  readonly sizeBytes?: number;
}

/**
 * Determines a file's kind from its extension, or from the whole name for files such as "Makefile" and ".gitignore". A
 * ".ts" or ".mts" file counts as a video if it is too large to be source code, or if its name ends in upper-case
 * ".MTS", which cameras use. The same goes for upper-case ".MOD", but not for "go.mod".
 */
export function kindOf(entry: Named & { readonly kind: "folder" | "file" }): FileKind {
  if (entry.kind === "folder") return "folder";
  const isLarge = (entry.sizeBytes ?? 0) > typeScriptBytesMax;
  if (/\.(MTS|MOD)$/.test(entry.name) || (isLarge && ambiguousExtension.test(entry.name))) return "video";
  const extension = extensionOf(entry.name) || entry.name.replace(/^\./, "").toLowerCase();
  return kindByExtension.get(extension) ?? "other";
}

/** Whether a file's name and size fit an MPEG transport stream. Only the content can confirm the format. */
export function mayBeTransportStream({ name, sizeBytes = 0 }: Named): boolean {
  return ambiguousExtension.test(name) && packetSizesBytes.some((packetBytes) => sizeBytes % packetBytes === 0);
}

/**
 * Whether a file's name indicates a format that Holdfast reads only with LibreOffice or Ghostscript: Pages, Numbers,
 * Keynote, Visio, PostScript or Illustrator.
 */
export function isConvertedFormat(name: string): boolean {
  return /\.(pages|numbers|key|vs[dst][xm]?|eps[fi]?|ps|ai)$/i.test(name);
}

/** Returns the extension in lower case and without the dot, or "" if the name has none. */
export function extensionOf(name: string): string {
  const dot = name.lastIndexOf(".");
  return dot <= 0 ? "" : name.slice(dot + 1).toLowerCase();
}
