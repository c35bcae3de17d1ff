import type { BytePlan } from "./byte-plan.ts";
import { viewOf } from "./bytes.ts";

/** A directory's fields by tag. Very long fields and fields of unsupported types are omitted. */
export type TiffDirectory = ReadonlyMap<number, readonly number[] | string>;

const directoriesMax = 32;
const fieldsMax = 512;
const valueBytesMax = 4096;

const subDirectories = 330;
const exifDirectory = 34665;
const asciiType = 2;

/** Size of a value by its type. Source: TIFF 6.0, section 2. */
const bytesByType: Readonly<Record<number, number>> = { 1: 1, 2: 1, 3: 2, 4: 4, 5: 8, 7: 1, 9: 4, 13: 4 };

/**
 * Reads all directories of the TIFF structure at `startBytes`, including sub-directories. Raw files and EXIF data both
 * use this structure. Damaged parts are skipped.
 */
export function* readTiffDirectories(startBytes = 0): BytePlan<readonly TiffDirectory[]> {
  const header = viewOf(yield { offsetBytes: startBytes, lengthBytes: 8 });
  if (header.byteLength < 8) return [];
  const isLittleEndian = header.getUint8(0) === 0x49;
  const waiting = [header.getUint32(4, isLittleEndian)];
  // Offset 0 means that there is no next directory.
  const seen = new Set<number>([0]);
  const found: TiffDirectory[] = [];
  for (let at = waiting.shift(); at !== undefined && found.length < directoriesMax; at = waiting.shift()) {
    if (seen.has(at)) continue;
    seen.add(at);
    const { directory, nextBytes } = yield* readDirectory(startBytes, at, isLittleEndian);
    found.push(directory);
    waiting.push(...numbersOf(directory, subDirectories), ...numbersOf(directory, exifDirectory), nextBytes);
  }
  return found;
}

/** Returns the numbers in a field, or an empty list if the field is missing or contains text. */
export function numbersOf(directory: TiffDirectory, tag: number): readonly number[] {
  const value = directory.get(tag);
  return value === undefined || typeof value === "string" ? [] : value;
}

/** Reads one directory. Its own offset and those in its fields count from `startBytes`. */
export function* readDirectory(
  startBytes: number,
  offsetBytes: number,
  isLittleEndian: boolean,
): BytePlan<{ readonly directory: TiffDirectory; readonly nextBytes: number }> {
  const directory = new Map<number, readonly number[] | string>();
  const bytes = viewOf(yield { offsetBytes: startBytes + offsetBytes, lengthBytes: 2 + fieldsMax * 12 + 4 });
  if (bytes.byteLength < 2) return { directory, nextBytes: 0 };
  const count = Math.min(bytes.getUint16(0, isLittleEndian), fieldsMax, Math.floor((bytes.byteLength - 2) / 12));
  for (let at = 2; at < 2 + count * 12; at += 12) {
    const type = bytes.getUint16(at + 2, isLittleEndian);
    const widthBytes = bytesByType[type];
    if (widthBytes === undefined) continue;
    const lengthBytes = widthBytes * bytes.getUint32(at + 4, isLittleEndian);
    if (lengthBytes > valueBytesMax) continue;
    const isInside = lengthBytes <= 4;
    const value = isInside
      ? new DataView(bytes.buffer, bytes.byteOffset + at + 8, lengthBytes)
      : viewOf(yield { offsetBytes: startBytes + bytes.getUint32(at + 8, isLittleEndian), lengthBytes });
    directory.set(bytes.getUint16(at, isLittleEndian), valuesOf(value, type, isLittleEndian));
  }
  const end = 2 + count * 12;
  return { directory, nextBytes: end + 4 <= bytes.byteLength ? bytes.getUint32(end, isLittleEndian) : 0 };
}

function valuesOf(value: DataView, type: number, isLittleEndian: boolean): readonly number[] | string {
  const width = bytesByType[type] ?? 1;
  const numbers = Array.from({ length: Math.floor(value.byteLength / width) }, (_, index) => {
    // The only eight-byte type is a fraction.
    if (width === 8) return value.getUint32(index * 8, isLittleEndian) / value.getUint32(index * 8 + 4, isLittleEndian);
    if (width === 1) return value.getUint8(index);
    return width === 2 ? value.getUint16(index * 2, isLittleEndian) : value.getUint32(index * 4, isLittleEndian);
  });
  return type === asciiType ? String.fromCharCode(...numbers).replace(/\0[^]*$/, "") : numbers;
}
