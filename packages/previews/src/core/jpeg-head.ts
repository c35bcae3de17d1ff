export interface JpegHead {
  readonly widthPx: number;
  readonly heightPx: number;
}

/**
 * Reads the dimensions of the JPEG at `offset`. Returns undefined if there is no JPEG, or if it is truncated or
 * lossless. Cameras use lossless JPEG for sensor data, which cannot be displayed. Source: ITU-T T.81, table B.1.
 */
export function jpegHeadAt(bytes: Uint8Array, offset: number): JpegHead | undefined {
  if (bytes[offset] !== 0xff || bytes[offset + 1] !== 0xd8) return undefined;
  const word = (at: number): number => (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0);
  for (let at = offset + 2; at + 9 < bytes.length;) {
    if (bytes[at] !== 0xff) return undefined;
    const marker = bytes[at + 1] ?? 0;
    // These markers start a baseline, extended or progressive frame.
    if (marker >= 0xc0 && marker <= 0xc2) return { heightPx: word(at + 5), widthPx: word(at + 7) };
    // Either the image data starts before any size was stated, or the frame type is unsupported (0xc4, 0xc8 and 0xcc
    // are not frames).
    if (marker === 0xda || (marker > 0xc2 && marker < 0xd0 && marker % 4 !== 0)) return undefined;
    // A second 0xff is padding. Any other marker is followed by the length of its segment.
    at += marker === 0xff ? 1 : 2 + word(at + 2);
  }
  return undefined;
}
