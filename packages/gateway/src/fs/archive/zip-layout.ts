import { must } from "@holdfast/base";
import type { ByteRange } from "../ports.ts";

/** A file or folder in a zip. A folder's path ends in "/", and its size and CRC-32 are 0. */
export interface ZipEntry {
  readonly path: string;
  readonly sizeBytes: number;
  readonly crc32: number;
  /** Seconds since 1970. */
  readonly modifiedAtS: number;
}

/** A part of a zip: either headers, or a range of a file's content. */
export type ZipPiece =
  | { readonly kind: "bytes"; readonly bytes: Uint8Array }
  | { readonly kind: "content"; readonly entryIndex: number; readonly range: ByteRange };

/**
 * A size, offset or count that reaches its limit is stored in a Zip64 field. All bits of the normal field are then set
 * to 1.
 */
const zip64BytesMin = 0xffffffff;
const zip64CountMin = 0xffff;
const signature = {
  localHeader: 0x04034b50,
  centralHeader: 0x02014b50,
  zip64End: 0x06064b50,
  zip64Locator: 0x07064b50,
  end: 0x06054b50,
};
/** The upper byte of "version made by". It makes readers interpret the external attributes as Unix permissions. */
const madeOnUnix = 3 << 8;
const fileVersion = 10;
const folderVersion = 20;
/** The external attributes: Unix permissions in the upper 16 bits, and the MS-DOS directory flag in the lower bits. */
const externalAttributes = { folder: 0o40755 * 0x10000 + 0x10, file: 0o100644 * 0x10000 };
const extraFieldId = { zip64: 0x0001, extendedTimestamp: 0x5455 };
const zip64Version = 45;
const timeSecondsMax = 0x7fffffff;
const localBytes = 30;
const centralBytes = 46;
const timeExtraBytes = 9;
const zip64EndBytes = 76;
const endBytes = 22;
/** Central headers are returned in pieces of about this size. */
const directoryPieceBytes = 64 * 1024;

/**
 * Computes the layout of an uncompressed zip from the names, sizes, times and checksums of its files. The length of the
 * zip is therefore known in advance, and every gateway can serve any range of it. Local headers are complete, and Zip64
 * is used only where needed, so that most tools can read the zip, even from a pipe. Source: APPNOTE.TXT 6.3.10.
 */
export class ZipLayout {
  readonly sizeBytes: number;
  readonly #entries: readonly ZipEntry[];
  /** Offset of each local header; the last value is the start of the directory. */
  readonly #starts: Float64Array;
  /** Offset of each central header; the last value is the end of the directory. */
  readonly #centralStarts: Float64Array;

  constructor(entries: readonly ZipEntry[]) {
    this.#entries = entries;
    this.#starts = new Float64Array(entries.length + 1);
    this.#centralStarts = new Float64Array(entries.length + 1);
    let at = 0;
    for (const [index, entry] of entries.entries()) {
      this.#starts[index] = at;
      at += localHeaderBytes(entry) + entry.sizeBytes;
    }
    this.#starts[entries.length] = at;
    for (const [index, entry] of entries.entries()) {
      this.#centralStarts[index] = at;
      at += centralBytes + Buffer.byteLength(entry.path) + centralExtraBytes(entry, this.#startOf(index));
    }
    this.#centralStarts[entries.length] = at;
    this.sizeBytes = at + this.#end().length;
  }

  /** Yields the pieces of a range in order. */
  *pieces({ offsetBytes, lengthBytes }: ByteRange): Generator<ZipPiece, void, undefined> {
    const range = { from: offsetBytes, to: offsetBytes + lengthBytes };
    const count = this.#entries.length;
    for (let index = lastNotAfter(this.#starts, range.from); index < count && this.#startOf(index) < range.to; index++)
      yield* this.#file(index, range);
    for (let index = lastNotAfter(this.#centralStarts, range.from); index < count;) {
      const start = this.#centralStarts[index] ?? 0;
      if (start >= range.to) return;
      const headers: Uint8Array[] = [];
      for (let bytes = 0; index < count && bytes < directoryPieceBytes; index++) {
        const header = this.#centralHeader(index);
        headers.push(header);
        bytes += header.length;
      }
      yield* cut(Buffer.concat(headers), start, range);
    }
    yield* cut(this.#end(), this.#centralStarts[count] ?? 0, range);
  }

  *#file(index: number, range: Span): Generator<ZipPiece, void, undefined> {
    const entry = must(this.#entries[index], "the index is that of an entry");
    const start = this.#startOf(index);
    const contentStart = start + localHeaderBytes(entry);
    if (range.from < contentStart) yield* cut(localHeader(entry), start, range);
    const from = Math.max(range.from, contentStart) - contentStart;
    const to = Math.min(range.to, contentStart + entry.sizeBytes) - contentStart;
    if (from < to) yield { kind: "content", entryIndex: index, range: { offsetBytes: from, lengthBytes: to - from } };
  }

  #startOf(index: number): number {
    return this.#starts[index] ?? 0;
  }

  #centralHeader(index: number): Uint8Array {
    const entry = must(this.#entries[index], "the index is that of an entry");
    const start = this.#startOf(index);
    const hasZip64Offset = start >= zip64BytesMin;
    const isFolder = entry.path.endsWith("/");
    const name = Buffer.from(entry.path);
    const header = Buffer.alloc(centralBytes + name.length + centralExtraBytes(entry, start));
    header.writeUInt32LE(signature.centralHeader, 0);
    header.writeUInt16LE(madeOnUnix | versionNeeded(entry, hasZip64Offset), 4);
    writeCommon(header, 6, entry, versionNeeded(entry, hasZip64Offset));
    header.writeUInt16LE(header.length - centralBytes - name.length, 30);
    header.writeUInt32LE(isFolder ? externalAttributes.folder : externalAttributes.file, 38);
    header.writeUInt32LE(hasZip64Offset ? zip64BytesMin : start, 42);
    name.copy(header, centralBytes);
    const sizes = entry.sizeBytes >= zip64BytesMin ? [entry.sizeBytes, entry.sizeBytes] : [];
    writeExtra(header, centralBytes + name.length, { entry, zip64Values: hasZip64Offset ? [...sizes, start] : sizes });
    return header;
  }

  /** Returns the end records, which follow the central directory. */
  #end(): Uint8Array {
    const count = this.#entries.length;
    const directoryStart = this.#startOf(count);
    const directoryEnd = this.#centralStarts[count] ?? 0;
    const directoryBytes = directoryEnd - directoryStart;
    const isZip64 = count >= zip64CountMin || directoryStart >= zip64BytesMin || directoryBytes >= zip64BytesMin;
    const bytes = Buffer.alloc((isZip64 ? zip64EndBytes : 0) + endBytes);
    if (isZip64) {
      bytes.writeUInt32LE(signature.zip64End, 0);
      bytes.writeBigUInt64LE(44n, 4);
      bytes.writeUInt16LE(madeOnUnix | zip64Version, 12);
      bytes.writeUInt16LE(zip64Version, 14);
      for (const [position, value] of [count, count, directoryBytes, directoryStart].entries())
        bytes.writeBigUInt64LE(BigInt(value), 24 + 8 * position);
      bytes.writeUInt32LE(signature.zip64Locator, 56);
      bytes.writeBigUInt64LE(BigInt(directoryEnd), 64);
      bytes.writeUInt32LE(1, 72);
    }
    const plain = bytes.subarray(bytes.length - endBytes);
    plain.writeUInt32LE(signature.end, 0);
    plain.writeUInt16LE(Math.min(count, zip64CountMin), 8);
    plain.writeUInt16LE(Math.min(count, zip64CountMin), 10);
    plain.writeUInt32LE(Math.min(directoryBytes, zip64BytesMin), 12);
    plain.writeUInt32LE(Math.min(directoryStart, zip64BytesMin), 16);
    return bytes;
  }
}

interface Span {
  readonly from: number;
  readonly to: number;
}

/** Yields the part of `bytes` that lies within `range`. `start` is the offset of `bytes` in the zip. */
function* cut(bytes: Uint8Array, start: number, range: Span): Generator<ZipPiece, void, undefined> {
  const from = Math.max(range.from - start, 0);
  const to = Math.min(range.to - start, bytes.length);
  if (from < to) yield { kind: "bytes", bytes: bytes.subarray(from, to) };
}

/** Returns the index of the last offset in `starts` that is less than or equal to `position`. */
function lastNotAfter(starts: Float64Array, position: number): number {
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((starts[middle] ?? 0) <= position) low = middle;
    else high = middle - 1;
  }
  return low;
}

function localHeaderBytes(entry: ZipEntry): number {
  return localBytes + Buffer.byteLength(entry.path) + (entry.sizeBytes >= zip64BytesMin ? 20 : 0) + timeBytes(entry);
}

function localHeader(entry: ZipEntry): Uint8Array {
  const name = Buffer.from(entry.path);
  const header = Buffer.alloc(localHeaderBytes(entry));
  header.writeUInt32LE(signature.localHeader, 0);
  writeCommon(header, 4, entry, versionNeeded(entry, false));
  header.writeUInt16LE(header.length - localBytes - name.length, 28);
  name.copy(header, localBytes);
  const zip64Values = entry.sizeBytes >= zip64BytesMin ? [entry.sizeBytes, entry.sizeBytes] : [];
  writeExtra(header, localBytes + name.length, { entry, zip64Values });
  return header;
}

/** Writes the 24 bytes that local and central headers have in common. */
function writeCommon(header: Buffer, at: number, entry: ZipEntry, version: number): void {
  const { date, time } = dosTime(entry.modifiedAtS);
  header.writeUInt16LE(version, at);
  // The flags say that names are in UTF-8 and that no data descriptor follows the content.
  header.writeUInt16LE(0x0800, at + 2);
  header.writeUInt16LE(time, at + 6);
  header.writeUInt16LE(date, at + 8);
  header.writeUInt32LE(entry.crc32, at + 10);
  header.writeUInt32LE(Math.min(entry.sizeBytes, zip64BytesMin), at + 14);
  header.writeUInt32LE(Math.min(entry.sizeBytes, zip64BytesMin), at + 18);
  header.writeUInt16LE(Buffer.byteLength(entry.path), at + 22);
}

/**
 * Writes the extra fields: any Zip64 values, and the time in UTC. The standard time field has no time zone and is
 * accurate only to two seconds.
 */
function writeExtra(
  header: Buffer,
  start: number,
  { entry, zip64Values }: { readonly entry: ZipEntry; readonly zip64Values: readonly number[] },
): void {
  let at = start;
  if (zip64Values.length > 0) {
    header.writeUInt16LE(extraFieldId.zip64, at);
    header.writeUInt16LE(8 * zip64Values.length, at + 2);
    for (const [position, value] of zip64Values.entries())
      header.writeBigUInt64LE(BigInt(value), at + 4 + 8 * position);
    at += 4 + 8 * zip64Values.length;
  }
  if (timeBytes(entry) === 0) return;
  header.writeUInt16LE(extraFieldId.extendedTimestamp, at);
  header.writeUInt16LE(5, at + 2);
  header.writeUInt8(1, at + 4);
  header.writeInt32LE(Math.max(entry.modifiedAtS, -timeSecondsMax), at + 5);
}

function timeBytes(entry: ZipEntry): number {
  return entry.modifiedAtS > timeSecondsMax ? 0 : timeExtraBytes;
}

function centralExtraBytes(entry: ZipEntry, start: number): number {
  const zip64Bytes = (entry.sizeBytes >= zip64BytesMin ? 16 : 0) + (start >= zip64BytesMin ? 8 : 0);
  return (zip64Bytes === 0 ? 0 : 4 + zip64Bytes) + timeBytes(entry);
}

function versionNeeded(entry: ZipEntry, hasZip64Offset: boolean): number {
  if (entry.sizeBytes >= zip64BytesMin || hasZip64Offset) return zip64Version;
  return entry.path.endsWith("/") ? folderVersion : fileVersion;
}

/** Converts a time to the DOS format, which covers the years 1980 to 2107 in steps of two seconds. */
function dosTime(seconds: number): { readonly date: number; readonly time: number } {
  const at = new Date(seconds * 1000);
  const year = at.getUTCFullYear() - 1980;
  if (year < 0) return { date: (1 << 5) | 1, time: 0 };
  return {
    date: (Math.min(year, 127) << 9) | ((at.getUTCMonth() + 1) << 5) | at.getUTCDate(),
    time: (at.getUTCHours() << 11) | (at.getUTCMinutes() << 5) | (at.getUTCSeconds() >> 1),
  };
}
