/** Reads the structure of PostScript files without running them. Source: Adobe technical notes 5001 and 5002. */
import { viewOf } from "./bytes.ts";

/** The first number of an EPS file from Windows, whose header lists a PostScript section and a preview. */
const binaryHeaderSignature = 0xc6d3d0c5;
const binaryHeaderBytes = 30;
/** Printer drivers write this character (Ctrl+D) before a program. */
const endOfJob = 4;

function hasBinaryHeader(bytes: Uint8Array): boolean {
  return bytes.length >= binaryHeaderBytes && viewOf(bytes).getUint32(0, true) === binaryHeaderSignature;
}

/** Whether a file is a PostScript document or drawing. Type 1 fonts, which begin in a similar way, are excluded. */
export function isPostScript(head: Uint8Array): boolean {
  const start = head[0] === endOfJob ? 1 : 0;
  return hasBinaryHeader(head) || /^%!(PS(?!-AdobeFont)|\s)/.test(String.fromCharCode(...head.subarray(start, 16)));
}

/** Splits a file into its program and its TIFF preview. The preview is empty if the file has none. */
export function sectionsOf(bytes: Uint8Array): { readonly program: Uint8Array; readonly tiff: Uint8Array } {
  if (!hasBinaryHeader(bytes)) return { program: bytes, tiff: new Uint8Array() };
  const sectionAt = (fieldOffset: number) => {
    const start = viewOf(bytes).getUint32(fieldOffset, true);
    return bytes.subarray(start, start + viewOf(bytes).getUint32(fieldOffset + 4, true));
  };
  return { program: sectionAt(4), tiff: sectionAt(20) };
}

/**
 * Returns the PostScript code to put before and after a drawing, so that Ghostscript crops the page to its bounding box.
 * Ghostscript does this itself only if the first line says "EPSF", the box is in the header rather than the trailer, and
 * the program sets no paper size. Returns undefined for a document with pages, and for a drawing without a box.
 */
export function frameOfDrawing(name: string, start: string, end: string): readonly [string, string] | undefined {
  const isDrawing = /\.eps[fi]?$/i.test(name) || /^.*EPSF/.test(start) || /^%AI\d+_/m.test(start);
  const [first = ""] = boundingBoxesIn(start);
  // The trailer's box is the last one, because embedded drawings have their own.
  const box = first.includes("(atend)") ? boundingBoxesIn(end).at(-1) : first;
  const [left = NaN, bottom = NaN, right = NaN, top = NaN] = box?.trim().split(/\s+/).map(Number) ?? [];
  if (!isDrawing || !(right > left && top > bottom)) return undefined;
  const corners = [Math.floor(left), Math.floor(bottom), Math.ceil(right), Math.ceil(top)].join(" ");
  const header = `%!PS-Adobe-3.0 EPSF-3.0\n%%BoundingBox: ${corners}\n%%EndComments\n`;
  return [`${header}userdict /setpagedevice { pop } put\n%%BeginDocument: drawing\n`, "\n%%EndDocument\n"];
}

function boundingBoxesIn(text: string): string[] {
  return Array.from(text.matchAll(/^%%BoundingBox:(.*)/gm), ([, box = ""]) => box);
}

/** Returns the JPEG thumbnail in the XMP metadata that Adobe's apps write, in Base64. */
export function xmpThumbnailIn(start: string): string | undefined {
  return /<x[am]pGImg:image>([^<]+)</.exec(start)?.[1]?.replaceAll("&#xA;", "");
}
