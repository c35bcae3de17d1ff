import { extensionOf, kindOf, toHex } from "@holdfast/base";

/** The kinds of file that can have a thumbnail. Each kind has its own decoder. */
export type FileKind =
  | "jpeg"
  | "picture"
  | "rarePicture"
  | "avif"
  | "svg"
  | "tiff"
  | "canonRaw"
  | "fujifilmRaw"
  | "heif"
  | "jpegXl"
  | "photoshop"
  | "pdf"
  | "zip"
  | "dwg"
  | "dxf"
  | "revit"
  | "lockedOffice"
  | "video"
  | "music";

/** `recognise` looks at this many bytes from the start of a file. */
export const recognisedBytes = 4096;

/**
 * Determines a file's kind from its first bytes, or returns undefined if the file cannot have a thumbnail. The name is
 * used only for containers that can hold either audio or video, for formats without a signature, and for text files
 * that happen to begin with a signature.
 */
export function recognise(head: Uint8Array, name: string): FileKind | undefined {
  const kind = recogniseSignature(head, name);
  if (kind !== undefined) return kind;
  const text = latin1(head.subarray(0, recognisedBytes));
  if (isSvg(text)) return "svg";
  if (isNamedText(head, name)) return undefined;
  if (/^AC10\d\d\0/.test(text)) return "dwg";
  if (extensionOf(name) === "dxf") return "dxf";
  if (text.startsWith("\xd0\xcf\x11\xe0") && kindOf({ kind: "file", name }) === "drawing") return "revit";
  if (magickFormatOf(head, name) !== undefined) return "rarePicture";
  // Any other file that is named like a video is passed to ffmpeg, which knows many more formats. The file must contain
  // a zero byte, which excludes text files such as playlists and TypeScript modules (.mts).
  const isVideo =
    kindOf({ kind: "file", name }) === "video" ||
    /\.(m?ts|swf|flc|fli|bik|smk|mjpe?g|h?26[1-6]|hevc|vc1|obu)$/i.test(name);
  return isVideo && text.includes("\0") ? "video" : undefined;
}

/**
 * Works like `recognise`, but only for the common binary formats. It compares signatures and parses nothing, so the
 * gateway can call it outside a worker.
 */
export function recogniseSignature(head: Uint8Array, name: string): FileKind | undefined {
  if (isNamedText(head, name)) return undefined;
  const hex = toHex(head.subarray(0, signatureBytes));
  for (const [kind, signature] of signatures) if (signature.test(hex)) return kind;
  const text = latin1(head.subarray(0, recognisedBytes));
  if (text.startsWith("OggS")) return /\.og[vm]$/i.test(name) ? "video" : "music";
  if (hex.startsWith("d0cf11e0") && /\.(doc|xls|ppt|pps)[xm]$/i.test(name)) return "lockedOffice";
  if (hex.startsWith("3026b275")) return /\.wma$/i.test(name) ? "music" : "video";
  if (text.slice(4, 8) === "ftyp") return kindByBrands(text);
  return isPdf(head, text, name) ? "pdf" : undefined;
}

/**
 * Whether both the name and the bytes indicate a text file. A text file can begin with a signature, because many
 * signatures are letters, such as "ID3" and "PK00".
 */
export function isNamedText(head: Uint8Array, name: string): boolean {
  const kind = kindOf({ kind: "file", name });
  return (kind === "text" || kind === "code" || /\.[ct]sv$/i.test(name)) && !head.includes(0);
}

/**
 * Whether a file is a PDF. PDF readers accept up to 1 KiB of other data before the signature. The signature alone is
 * not enough, because a text file may contain it or even begin with it.
 */
function isPdf(head: Uint8Array, text: string, name: string): boolean {
  if (!text.slice(0, 1024).includes("%PDF-")) return false;
  return /\.pdf$/i.test(name) || head.includes(0) || (/^\s*%PDF-/.test(text) && /\d\s+obj\b/.test(text));
}

function isSvg(text: string): boolean {
  return /^\s*<svg[\s>]/i.test(text.replace(byteOrderMark, "").replace(xmlBeforeRoot, ""));
}

/** Returns ImageMagick's name for the format of an image, or undefined for a format that ImageMagick must not read. */
export function magickFormatOf(head: Uint8Array, name: string): string | undefined {
  const hex = toHex(head.subarray(0, signatureBytes));
  const extension = extensionOf(name);
  const [format] =
    magickFormats.find(([, signature, extensions]) => signature.test(hex) && (extensions?.test(extension) ?? true)) ??
    [];
  return format;
}

/** The formats that ImageMagick may read. Where a signature is short or missing, the extension must match too. */
const magickFormats: readonly (readonly [format: string, signature: RegExp, extensions?: RegExp])[] = [
  ["BMP", /^424d.{24}(0c|10|28|34|38|40|6c|7c)000000/],
  ["JP2", /^0000000c6a502020/],
  ["J2K", /^ff4fff51/],
  ["ICO", /^00000100/, /^ico$/],
  ["CUR", /^00000200/, /^cur$/],
  ["TGA", /^..0[01]0[1239ab]/, /^tga$/],
  ["PCX", /^0a0[0-5]0[01]/, /^pcx$/],
  ["PNM", /^50(3[1-7]|[46]6)/, /^p[abfgnp]m$/],
  ["SGI", /^01da0[01]0[12]/],
  ["DDS", /^444453207c/],
  ["EXR", /^762f3101/],
  ["HDR", /^233f(52414449414e4345|52474245)/],
  ["QOI", /^716f6966/],
  ["XCF", /^67696d7020786366/],
  // The following formats have their own decoders. ImageMagick is the fallback for variants that those decoders cannot
  // read.
  ["PSD", /^384250530001/],
  ["TIFF", /^(49492a00|4d4d002a)/, /^(tiff?|fax|)$/],
  ["JPEG", /^ffd8ff/],
];

const signatureBytes = 400;

/** Matched against the first bytes in hex. */
const signatures: readonly (readonly [FileKind, RegExp])[] = [
  ["jpeg", /^ffd8ff/],
  // PNG, GIF and WebP.
  ["picture", /^(89504e470d0a1a0a|474946383[79]61|52494646.{8}57454250)/],
  // TIFF and BigTIFF in both byte orders, and the variants of Olympus and Panasonic.
  ["tiff", /^(49492[ab]00|4d4d002[ab]|4949524f|49495253|49495500)/],
  ["fujifilmRaw", /^46554a4946494c4d4343442d524157/],
  ["jpegXl", /^(ff0a|0000000c4a584c20)/],
  ["photoshop", /^38425053000[12]/],
  ["zip", /^504b0304/],
  // Matroska and WebM, AVI, MPEG program streams, Flash, Ogg with Theora.
  ["video", /^(1a45dfa3|52494646.{8}41564920|000001b[a3]|464c5601|4f676753(..){24,190}7468656f7261)/],
  // MPEG transport streams, with either standard 188-byte packets or the 192-byte packets that cameras write.
  ["video", /^(47.{374}47.{374}47|.{8}47.{382}47.{382}47)/],
  // RealMedia, MXF, DV, NUT, IVF, Y4M, Windows TV, Motion JPEG 2000.
  [
    "video",
    /^(2e524d46|060e2b34|1f0700[3b]f|6e75742f6d75|444b4946|595556344d504547|b7d80020|0000000c6a50.{28}6d6a7032)/,
  ],
  // Old QuickTime files have no `ftyp` and start with one of these boxes.
  ["video", /^.{8}(6d6f6f76|6d646174|77696465|66726565|736b6970|706e6f74)/],
  // ID3, FLAC, WAVE, AIFF, Monkey's Audio, WavPack.
  ["music", /^(494433|664c6143|52494646.{8}57415645|464f524d.{8}4149464[36]|4d414320|7776706b)/],
  // MPEG audio and AAC frames. FF FE is excluded, because it starts UTF-16 text.
  ["music", /^ff(e[2-7]|f[0-9a-d])/],
];

const byteOrderMark = /^\xef\xbb\xbf/;
/** Comments, processing instructions and document types. */
const xmlBeforeRoot = /<!--[^]*?-->|<\?[^]*?\?>|<!DOCTYPE[^[>]*(\[[^\]]*\])?[^>]*>/gi;

/** Files in the ISO base media format list their brands in the `ftyp` box. Source: ISO/IEC 14496-12, 4.3. */
function kindByBrands(text: string): FileKind | undefined {
  const lengthBytes = text.charCodeAt(2) * 256 + text.charCodeAt(3);
  const brands = text.slice(8, Math.max(12, lengthBytes)).match(/[^]{4}/g) ?? [];
  const [major = ""] = brands;
  const has = (pattern: RegExp): boolean => brands.some((brand) => pattern.test(brand));
  if (major === "crx ") return "canonRaw";
  if (has(/^avi[fs]$/)) return "avif";
  if (has(/^(hei[cmsx]|hev[cmsx]|mif1|msf1)$/)) return "heif";
  if (/^(M4A|M4B|F4A) $/.test(major)) return "music";
  return "video";
}

/** Converts each byte to one character. */
function latin1(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes);
}
