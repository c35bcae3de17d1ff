/** What an entry can be. The page chooses icon, colour and viewer by it, and a search can be limited to some. */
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
  "other",
] as const;
export type FileKind = (typeof fileKinds)[number];

const extensions: Readonly<Partial<Record<FileKind, string>>> = {
  picture:
    "jpg jpeg jpe png apng gif webp avif svg bmp ico tif tiff heic heif hif jxl jp2 psd dng cr2 cr3 nef arw orf rw2 raf pef srw j2k jpf tga pcx ppm pgm pbm dds exr qoi xcf mpo",
  video: "mp4 m4v mov mkv webm avi mpg mpeg m2ts ogv wmv flv 3gp 3g2 m2t m2v vob asf rm rmvb mxf dv f4v divx ogm wtv",
  music: "mp3 flac wav ogg oga opus m4a m4b aac aiff aif wma ape",
  document: "doc docx odt rtf pages epub",
  sheet: "xls xlsx ods csv tsv numbers",
  slides: "ppt pptx odp key",
  archive: "zip gz tar tgz xz zst 7z rar bz2 iso dmg deb rpm jar",
  font: "ttf otf woff woff2",
  text: "txt md markdown log tex bib srt vtt",
  code:
    "json json5 jsonl yaml yml toml ini conf xml xhtml html htm css scss less js mjs cjs jsx ts mts cts tsx vue svelte " +
    "py rb php pl lua go rs c h cc cpp hpp cs java kt kts swift scala clj ex exs erl hs ml r jl dart zig nim sh bash zsh fish ps1 bat " +
    "sql graphql proto diff patch env editorconfig gitignore gitattributes dockerfile makefile cmake gradle tf nix",
};

const kindByExtension = new Map<string, FileKind>([["pdf", "pdf"]]);
for (const [kind, list] of Object.entries(extensions) as [FileKind, string][])
  for (const extension of list.split(" ")) kindByExtension.set(extension, kind);

interface Named {
  readonly name: string;
  readonly sizeBytes?: number;
}

/**
 * Determines the kind from the extension, or from the whole name for files such as "Makefile" and ".gitignore". A ".ts" or
 * ".mts" is TypeScript, unless it is as large as a film or in capitals, as cameras write it.
 */
export function kindOf(entry: Named & { readonly kind: "folder" | "file" }): FileKind {
  if (entry.kind === "folder") return "folder";
  if (((entry.sizeBytes ?? 0) > 1e6 ? /\.m?ts$/i : /\.MTS$/).test(entry.name)) return "video";
  const extension = extensionOf(entry.name) || entry.name.replace(/^\./, "").toLowerCase();
  return kindByExtension.get(extension) ?? "other";
}

/** Whether a ".ts" or ".mts" consists of whole packets of an MPEG transport stream. Only its bytes tell for sure. */
export function mayBeTransportStream({ name, sizeBytes = 0 }: Named): boolean {
  return /\.m?ts$/i.test(name) && (sizeBytes % 188 === 0 || sizeBytes % 192 === 0);
}

/** Lower case, without the dot; can be empty. */
export function extensionOf(name: string): string {
  const dot = name.lastIndexOf(".");
  return dot <= 0 ? "" : name.slice(dot + 1).toLowerCase();
}
