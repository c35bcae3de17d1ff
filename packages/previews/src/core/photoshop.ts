import { sumOf } from "@holdfast/base";
import type { BytePlan } from "./byte-plan.ts";
import { bytesAt, viewOf } from "./bytes.ts";
import { colourChannels, type PixelData } from "./tiff-file.ts";

const coloursByMode: Readonly<Record<number, PixelData["colours"]>> = { 1: "grey", 3: "rgb", 4: "cmyk" };
const headerBytes = 26;
const colourProfileId = 1039;
const thumbnailId = 1036;
/** The size of the header that precedes the JPEG in the thumbnail resource. */
const thumbnailHeadBytes = 28;
const resourcesBytesMax = 16 * 1024 * 1024;

/** Either the full merged image, or the embedded JPEG of 160 px. */
export type PhotoshopPicture =
  | { readonly kind: "pixels"; readonly pixels: PixelData }
  | { readonly kind: "jpeg"; readonly bytes: Uint8Array };

interface Header {
  readonly isLarge: boolean;
  readonly allChannels: number;
  readonly widthPx: number;
  readonly heightPx: number;
  readonly bits: number;
  readonly colours: PixelData["colours"] | undefined;
}

/**
 * Finds the merged image of a PSD or PSB file without reading the layers before it. Returns the embedded JPEG if the
 * colour mode is not supported (indexed, Lab, 32 bits) or the image is larger than `pixelBytesMax`. Source: Adobe
 * Photoshop File Formats Specification, "File Header" to "Image Data Section".
 */
export function* findPhotoshopPicture(pixelBytesMax: number): BytePlan<PhotoshopPicture | undefined> {
  const header = headerOf(viewOf(yield { offsetBytes: 0, lengthBytes: headerBytes }));
  // Each section begins with its length: colour mode data, resources, layers. The merged image comes last.
  const resourcesAt = headerBytes + 4 + (yield* readNumber(headerBytes, 4)) + 4;
  const resourcesBytes = yield* readNumber(resourcesAt - 4, 4);
  const resources = resourcesOf(
    viewOf(yield { offsetBytes: resourcesAt, lengthBytes: Math.min(resourcesBytes, resourcesBytesMax) }),
  );
  const layersAt = resourcesAt + resourcesBytes;
  const layersWidth = header.isLarge ? 8 : 4;
  const mergedAt = layersAt + layersWidth + (yield* readNumber(layersAt, layersWidth));
  const pixels = yield* readMerged(mergedAt, header, pixelBytesMax);
  if (pixels !== undefined)
    return { kind: "pixels", pixels: { ...pixels, colourProfile: resources.get(colourProfileId) } };
  const thumbnail = resources.get(thumbnailId)?.subarray(thumbnailHeadBytes);
  return thumbnail === undefined ? undefined : { kind: "jpeg", bytes: thumbnail };
}

function headerOf(header: DataView): Header {
  return {
    isLarge: header.getUint16(4) === 2,
    allChannels: header.getUint16(12),
    heightPx: header.getUint32(14),
    widthPx: header.getUint32(18),
    bits: header.getUint16(22),
    colours: coloursByMode[header.getUint16(24)],
  };
}

/** Parses the resource blocks: "8BIM", id, name, length, content. Names and contents are padded to even lengths. */
function resourcesOf(bytes: DataView): ReadonlyMap<number, Uint8Array> {
  const found = new Map<number, Uint8Array>();
  for (let at = 0; at + 12 <= bytes.byteLength;) {
    const lengthAt = at + 6 + evenBytes(1 + bytes.getUint8(at + 6));
    if (lengthAt + 4 > bytes.byteLength) break;
    const lengthBytes = bytes.getUint32(lengthAt);
    if (lengthAt + 4 + lengthBytes > bytes.byteLength) break;
    const content = bytesAt(bytes, lengthAt + 4, lengthBytes);
    found.set(bytes.getUint16(at + 4), content);
    at = lengthAt + 4 + evenBytes(lengthBytes);
  }
  return found;
}

function* readMerged(
  mergedAt: number,
  { isLarge, allChannels, widthPx, heightPx, bits, colours }: Header,
  pixelBytesMax: number,
): BytePlan<Omit<PixelData, "colourProfile"> | undefined> {
  const compression = yield* readNumber(mergedAt, 2);
  if (colours === undefined || (bits !== 8 && bits !== 16) || compression > 1) return undefined;
  // Alpha and spot colour channels follow the colour channels and are ignored.
  const channels = colourChannels[colours];
  const planeBytes = (widthPx * heightPx * bits) / 8;
  if (allChannels < channels || planeBytes * channels > pixelBytesMax) return undefined;
  const isPacked = compression === 1;
  let stripLengthsBytes: readonly number[] = Array.from({ length: channels }, () => planeBytes);
  let dataAt = mergedAt + 2;
  if (isPacked) {
    const width = isLarge ? 4 : 2;
    const table = viewOf(yield { offsetBytes: dataAt, lengthBytes: channels * heightPx * width });
    stripLengthsBytes = Array.from({ length: Math.floor(table.byteLength / width) }, (_, row) =>
      isLarge ? table.getUint32(row * 4) : table.getUint16(row * 2),
    );
    dataAt += allChannels * heightPx * width;
  }
  const lengthBytes = sumOf(stripLengthsBytes, (length) => length);
  const data = yield { offsetBytes: dataAt, lengthBytes };
  const format = { widthPx, heightPx, bits, channels, colours, isPlanar: true, isPacked } as const;
  return { ...format, stripLengthsBytes, data: colours === "cmyk" ? inverted(data, isPacked) : data };
}

/**
 * Photoshop stores "no ink" as the maximum value, whereas TIFF stores it as zero. In compressed rows, only the values
 * are inverted, not the counts between them.
 */
function inverted(data: Uint8Array, isPacked: boolean): Uint8Array {
  if (!isPacked) return data.map((value) => 255 - value);
  const turned = Uint8Array.from(data);
  for (let at = 0; at < data.length;) {
    const count = data[at++] ?? 0;
    // In PackBits, a count of up to 127 is followed by count + 1 values, and a count of 129 or more is followed by one
    // value to repeat.
    const values = count === 128 ? 0 : count < 128 ? count + 1 : 1;
    for (const end = Math.min(at + values, data.length); at < end; at++) turned[at] = 255 - (data[at] ?? 0);
  }
  return turned;
}

function* readNumber(offsetBytes: number, lengthBytes: number): BytePlan<number> {
  return (yield { offsetBytes, lengthBytes }).reduce((value, byte) => value * 256 + byte, 0);
}

function evenBytes(length: number): number {
  return length + (length % 2);
}
