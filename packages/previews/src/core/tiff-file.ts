import { sumOf } from "@holdfast/base";

/** Uncompressed or PackBits-compressed pixels with their format. */
export interface PixelData {
  readonly widthPx: number;
  readonly heightPx: number;
  /** Bits per channel; 16-bit values are big-endian. */
  readonly bits: 8 | 16;
  /** Number of channels, including alpha. */
  readonly channels: number;
  readonly colours: "grey" | "rgb" | "cmyk";
  /** Whether the channels are stored one after another instead of pixel by pixel. */
  readonly isPlanar: boolean;
  /** Rows are compressed with PackBits. */
  readonly isPacked: boolean;
  /**
   * The lengths of the strips in `data`. Compressed data has one strip per row. Uncompressed data has a single strip,
   * or one strip per channel if it is planar.
   */
  readonly stripLengthsBytes: readonly number[];
  readonly data: Uint8Array;
  readonly colourProfile: Uint8Array | undefined;
}

const photometric = { grey: 1, rgb: 2, cmyk: 5 } as const;
/** The number of channels in each colour model, not counting alpha. */
export const colourChannels = { grey: 1, rgb: 3, cmyk: 4 } as const;
const typeBytes = { short: 2, long: 4, undefined: 1 } as const;
const typeNumber = { short: 3, long: 4, undefined: 7 } as const;

/**
 * Writes a TIFF header before raw pixels, so that an image library knows their format and colour profile. The pixels
 * are not converted. Source: TIFF 6.0; ICC.1, annex B.4.
 */
export function tiffOf(pixels: PixelData): Uint8Array {
  const { widthPx, heightPx, channels, stripLengthsBytes, data, colourProfile } = pixels;
  const extraChannels = channels - colourChannels[pixels.colours];
  const rowsPerStrip = pixels.isPacked ? 1 : heightPx;
  // The offsets depend on the size of the header, so they are filled in once that is known.
  const offsets = stripLengthsBytes.map(() => 0);
  const fields: readonly (readonly [tag: number, type: keyof typeof typeBytes, values: ArrayLike<number>])[] = [
    [256, "long", [widthPx]], // ImageWidth
    [257, "long", [heightPx]], // ImageLength
    [258, "short", Array.from({ length: channels }, () => pixels.bits)], // BitsPerSample
    [259, "short", [pixels.isPacked ? 32773 : 1]], // Compression: PackBits or none
    [262, "short", [photometric[pixels.colours]]], // PhotometricInterpretation
    [273, "long", offsets], // StripOffsets
    [277, "short", [channels]], // SamplesPerPixel
    [278, "long", [rowsPerStrip]], // RowsPerStrip
    [279, "long", stripLengthsBytes], // StripByteCounts
    [284, "short", [pixels.isPlanar ? 2 : 1]], // PlanarConfiguration
    // ExtraSamples marks additional channels as unassociated alpha. The last field is the ICC profile.
    ...(extraChannels > 0 ? ([[338, "short", Array.from({ length: extraChannels }, () => 2)]] as const) : []),
    ...(colourProfile === undefined ? [] : ([[34675, "undefined", colourProfile]] as const)),
  ];
  const directoryBytes = 8 + 2 + fields.length * 12 + 4;
  const headBytes = directoryBytes + sumOf(fields, ([, type, { length }]) => outsideBytes(length * typeBytes[type]));
  let stripAt = headBytes;
  for (const [index, lengthBytes] of stripLengthsBytes.entries()) {
    offsets[index] = stripAt;
    stripAt += lengthBytes;
  }

  const file = new Uint8Array(headBytes + data.length);
  const head = new DataView(file.buffer);
  // The header says "big-endian TIFF" and that the directory starts at byte 8.
  file.set([0x4d, 0x4d, 0, 42, 0, 0, 0, 8]);
  head.setUint16(8, fields.length);
  let outside = directoryBytes;
  fields.forEach(([tag, type, values], index) => {
    const at = 10 + index * 12;
    const lengthBytes = values.length * typeBytes[type];
    head.setUint16(at, tag);
    head.setUint16(at + 2, typeNumber[type]);
    head.setUint32(at + 4, values.length);
    if (lengthBytes > 4) head.setUint32(at + 8, outside);
    writeValues(head, { at: lengthBytes > 4 ? outside : at + 8, widthBytes: typeBytes[type] }, values);
    outside += outsideBytes(lengthBytes);
  });
  file.set(data, headBytes);
  return file;
}

/** Values of more than four bytes are stored after the directory, at even offsets. */
function outsideBytes(lengthBytes: number): number {
  return lengthBytes > 4 ? lengthBytes + (lengthBytes % 2) : 0;
}

function writeValues(
  head: DataView,
  { at, widthBytes }: { readonly at: number; readonly widthBytes: 1 | 2 | 4 },
  values: ArrayLike<number>,
): void {
  for (let index = 0; index < values.length; index++) {
    const value = values[index] ?? 0;
    if (widthBytes === 1) head.setUint8(at + index, value);
    else if (widthBytes === 2) head.setUint16(at + index * 2, value);
    else head.setUint32(at + index * 4, value);
  }
}
