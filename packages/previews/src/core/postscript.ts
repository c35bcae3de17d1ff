/** Reads the structure of PostScript files without running them. Source: Adobe technical notes 5001 and 5002. */
import { viewOf } from "./bytes.ts";

/** The first number of an EPS file from Windows, whose header lists a PostScript section and a preview. */
const binaryHeaderSignature = 0xc6d3d0c5;
const binaryHeaderBytes = 30;

function hasBinaryHeader(bytes: Uint8Array): boolean {
  return bytes.length >= binaryHeaderBytes && viewOf(bytes).getUint32(0, true) === binaryHeaderSignature;
}

/** Whether a file is a PostScript document or drawing. Type 1 fonts, which begin in a similar way, are excluded. */
export function isPostScript(head: Uint8Array): boolean {
  return hasBinaryHeader(head) || /^%!(PS(?!-AdobeFont)|\s)/.test(String.fromCharCode(...head.subarray(0, 16)));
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
 * Whether a program is an Illustrator drawing that is not marked as EPS. Ghostscript crops only EPS files to their
 * bounding box, and would put such a drawing somewhere on a sheet of paper.
 */
export function isUnmarkedDrawing(start: string): boolean {
  return /^%AI\d+_/m.test(start) && /^%%BoundingBox:\s*-?\d/m.test(start) && !/^.*EPSF/.test(start);
}

/** Returns the JPEG thumbnail in the XMP metadata that Adobe's apps write, in Base64. */
export function xmpThumbnailIn(start: string): string | undefined {
  return /<x[am]pGImg:image>([^<]+)</.exec(start)?.[1]?.replaceAll("&#xA;", "");
}
