import type { BytePlan, ByteRange } from "./byte-plan.ts";
import { indexOfBytes } from "./bytes.ts";
import { jpegHeadAt } from "./jpeg-head.ts";
import { numbersOf, readTiffDirectories, type TiffDirectory } from "./tiff-directories.ts";

/** The largest JPEG in a camera's raw file. */
export interface RawPreview {
  readonly range: ByteRange;
  /** EXIF orientation of the photo; the JPEG itself often has none. */
  readonly orientation: number;
}

const tag = {
  compression: 259,
  photometric: 262,
  stripOffsets: 273,
  orientation: 274,
  stripLengths: 279,
  jpegOffset: 513,
  jpegLength: 514,
  dngVersion: 50706,
} as const;

/** Colour filter array and linear raw data. Source: DNG 1.7, "PhotometricInterpretation". */
const photometricOfSensors: readonly number[] = [32803, 34892];
/** The compression codes that Nikon, Sony, Pentax and Samsung use. */
const compressionsOfSensors: readonly number[] = [34713, 32767, 65535, 32770];
/** "CMT1", the box in which Canon's CR3 files keep their first TIFF directory. */
const canonDirectoryId = [0x43, 0x4d, 0x54, 0x31];
/** The headers of a JPEG or a raw file are expected within this many bytes. */
const headerBytesMax = 65_536;
const previewWidthPxMin = 500;
const rawNames = /\.(3fr|arw|cr2|dcr|dng|erf|iiq|kdc|mef|mos|nef|nrw|orf|pef|raw|rw2|rwl|sr2|srf|srw)$/i;

/**
 * Finds the preview in a TIFF-based raw file. Returns `notRaw` for an ordinary TIFF, or undefined if there is no
 * preview.
 */
export function* findRawPreview(name: string): BytePlan<RawPreview | "notRaw" | undefined> {
  const directories = yield* readTiffDirectories();
  if (!rawNames.test(name) && !directories.some(isOfSensor)) return "notRaw";
  const orientation = orientationOf(directories);
  const candidates = directories.flatMap(jpegsOf).sort((left, right) => right.lengthBytes - left.lengthBytes);
  for (const range of candidates) {
    const head = yield { offsetBytes: range.offsetBytes, lengthBytes: Math.min(range.lengthBytes, headerBytesMax) };
    if (isLargeEnough(head, 0)) return { range, orientation };
  }
  const scanned = yield* scanForJpeg();
  return scanned === undefined ? undefined : { range: scanned, orientation };
}

/** Finds the preview in Canon (CR3) and Fujifilm raw files, which are not based on TIFF. */
export function* findScannedPreview(): BytePlan<RawPreview | undefined> {
  const range = yield* scanForJpeg();
  if (range === undefined) return undefined;
  const head = yield { offsetBytes: 0, lengthBytes: headerBytesMax };
  const canonDirectory = indexOfBytes(head, canonDirectoryId);
  const directories = canonDirectory < 0 ? [] : yield* readTiffDirectories(canonDirectory + 4);
  return { range, orientation: orientationOf(directories) };
}

function orientationOf(directories: readonly TiffDirectory[]): number {
  return directories.flatMap((directory) => numbersOf(directory, tag.orientation))[0] ?? 1;
}

function isOfSensor(directory: TiffDirectory): boolean {
  return (
    directory.has(tag.dngVersion) ||
    numbersOf(directory, tag.photometric).some((value) => photometricOfSensors.includes(value)) ||
    numbersOf(directory, tag.compression).some((value) => compressionsOfSensors.includes(value))
  );
}

function jpegsOf(directory: TiffDirectory): readonly ByteRange[] {
  const pairs = [
    [numbersOf(directory, tag.jpegOffset), numbersOf(directory, tag.jpegLength)],
    [numbersOf(directory, tag.stripOffsets), numbersOf(directory, tag.stripLengths)],
  ] as const;
  return pairs.flatMap(([offsets, lengths]) => {
    const [[offsetBytes], [lengthBytes]] = [offsets, lengths];
    if (offsets.length !== 1 || offsetBytes === undefined || lengthBytes === undefined) return [];
    return [{ offsetBytes, lengthBytes }];
  });
}

const scanStepBytes = 1024 * 1024;
const scannedBytesMax = 8 * scanStepBytes;
const previewBytesMax = 32 * scanStepBytes;

/** Searches the first megabytes for a JPEG that is large enough. */
function* scanForJpeg(): BytePlan<ByteRange | undefined> {
  for (let startBytes = 0; startBytes < scannedBytesMax; startBytes += scanStepBytes) {
    // Pieces overlap, so that a JPEG's header is never split.
    const bytes = yield { offsetBytes: startBytes, lengthBytes: scanStepBytes + headerBytesMax };
    for (let at = bytes.indexOf(0xff); at >= 0 && at < scanStepBytes; at = bytes.indexOf(0xff, at + 1)) {
      if (bytes[at + 1] === 0xd8 && bytes[at + 2] === 0xff && isLargeEnough(bytes, at))
        return yield* upToEnd(startBytes + at);
    }
    if (bytes.length < scanStepBytes) return undefined;
  }
  return undefined;
}

/**
 * Finds the end of a JPEG by searching for its end marker, FF D9. These bytes cannot occur in the image data. The
 * header is skipped, because it may contain a thumbnail with its own end marker.
 */
function* upToEnd(offsetBytes: number): BytePlan<ByteRange> {
  let lengthBytes = 0;
  while (lengthBytes < previewBytesMax) {
    const bytes = yield { offsetBytes: offsetBytes + lengthBytes, lengthBytes: scanStepBytes };
    for (let at = bytes.indexOf(0xff); at >= 0; at = bytes.indexOf(0xff, at + 1))
      if (bytes[at + 1] === 0xd9 && lengthBytes + at > headerBytesMax)
        return { offsetBytes, lengthBytes: lengthBytes + at + 2 };
    if (bytes.length < scanStepBytes) return { offsetBytes, lengthBytes: lengthBytes + bytes.length };
    // The marker's two bytes may be in different pieces.
    lengthBytes += scanStepBytes - 1;
  }
  return { offsetBytes, lengthBytes };
}

/** Rejects the 160 x 120 px EXIF thumbnails. */
function isLargeEnough(bytes: Uint8Array, offset: number): boolean {
  return (jpegHeadAt(bytes, offset)?.widthPx ?? 0) >= previewWidthPxMin;
}
