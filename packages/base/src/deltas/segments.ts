/** The form in which requests describe a delta (docs/reference/deltas.md). */
import { endOfRange, type ByteRange } from "../bytes/byte-range.ts";

/** The limits that clients and gateways share. */
export const deltaLimits = {
  /** A delta is used only if the file and its base are both larger than this. */
  fileBytesMin: 256 * 1024,
  /** The most bytes whose blocks one request lists. */
  listedBytesMax: 4 * 1024 * 1024,
  /** The most segments in one request. Their text then fits into the 8 KiB that nginx allows for a URL. */
  segmentsMax: 256,
} as const;

/** A piece of a file: either a range of a stored version, or a number of new bytes. */
export type Segment = ByteRange | { readonly offsetBytes?: undefined; readonly lengthBytes: number };

/** Whether a segment is a range of a stored version. */
export function isStoredRange(segment: Segment): segment is ByteRange {
  return segment.offsetBytes !== undefined;
}

/** Returns a text such as "0-99,500,200-299", with the first and last byte of each range and each number of new bytes. */
export function formatSegments(segments: readonly Segment[]): string {
  return segments
    .map((one) => (isStoredRange(one) ? `${one.offsetBytes}-${endOfRange(one) - 1}` : one.lengthBytes))
    .join(",");
}

/** Reverses `formatSegments`. Returns undefined if the text is malformed, has an empty segment, or has too many. */
export function parseSegments(text: string): Segment[] | undefined {
  const words = text.split(",");
  if (words.length > deltaLimits.segmentsMax || !words.every((word) => /^\d{1,13}(-\d{1,13})?$/.test(word)))
    return undefined;
  const segments = words.map((word): Segment => {
    const [first = 0, last] = word.split("-").map(Number);
    return last === undefined ? { lengthBytes: first } : { offsetBytes: first, lengthBytes: last - first + 1 };
  });
  return segments.every(({ lengthBytes }) => lengthBytes > 0) ? segments : undefined;
}
