/** The central directory of a zip. Source: PKWARE's APPNOTE.TXT 6.3, sections 4.3 to 4.6. */
import type { BytePlan } from "./byte-plan.ts";
import { bytesAt, viewOf } from "./bytes.ts";

export interface ZipRecord {
  /** The path as it is stored. Its encoding is unknown unless `isUtf8` is set. */
  readonly name: Uint8Array;
  readonly isUtf8: boolean;
  readonly isEncrypted: boolean;
  /** The compression method: 0 for none, 8 for deflate. */
  readonly method: number;
  readonly packedBytes: number;
  readonly sizeBytes: number;
  readonly headerOffsetBytes: number;
  /** The date in the upper 16 bits and the time in the lower ones, without a time zone. */
  readonly dosTime: number;
}

export interface ZipDirectory {
  readonly records: readonly ZipRecord[];
  /** Whether the zip has more records than were read. */
  readonly isTruncated: boolean;
}

const tailBytes = 128 * 1024;
const directoryBytesMax = 16 * 1024 * 1024;
const endBytes = 22;
const recordHeadBytes = 46;
/** The size of the Zip64 end record and its locator. In an empty zip, nothing else precedes the end record. */
const zip64EndBytes = 76;
/** A field with this value has its real value in the Zip64 extra field. */
const inZip64 = 0xffff_ffff;
const signatures = { record: 0x02014b50, localHeader: 0x04034b50, end: 0x06054b50, zip64Locator: 0x07064b50 };
const extraIds = { zip64: 0x0001, unicodePath: 0x7075 };

/**
 * Reads up to `recordsMax` records from a zip file's directory, or returns undefined if there is no directory. The file
 * may contain other data before or after the archive. The record count stated in the archive is ignored, because some
 * zip writers let it overflow.
 */
export function* readZipDirectory(fileBytes: number, recordsMax: number): BytePlan<ZipDirectory | undefined> {
  const tailOffsetBytes = Math.max(0, fileBytes - tailBytes);
  const tail = viewOf(yield { offsetBytes: tailOffsetBytes, lengthBytes: fileBytes - tailOffsetBytes });
  for (let at = tail.byteLength - endBytes; at >= 0; at--) {
    if (tail.getUint32(at, true) !== signatures.end) continue;
    const endOffsetBytes = tailOffsetBytes + at;
    let [lengthBytes, offsetBytes] = [tail.getUint32(at + 12, true), tail.getUint32(at + 16, true)];
    if (at >= 20 && tail.getUint32(at - 20, true) === signatures.zip64Locator) {
      const end = viewOf(yield { offsetBytes: uint64(tail, at - 12), lengthBytes: 56 });
      if (end.byteLength === 56) [lengthBytes, offsetBytes] = [uint64(end, 40), uint64(end, 48)];
    }
    // Keep searching if the values are implausible, because the signature may also occur by chance in the zip's
    // comment.
    if (offsetBytes + lengthBytes > endOffsetBytes || (lengthBytes === 0 && endOffsetBytes > zip64EndBytes)) continue;
    // If other bytes precede the zip, all its offsets are too small by the number of those bytes.
    for (const startBytes of new Set([offsetBytes, endOffsetBytes - lengthBytes])) {
      const bytes =
        startBytes >= tailOffsetBytes
          ? bytesAt(tail, startBytes - tailOffsetBytes, lengthBytes)
          : yield { offsetBytes: startBytes, lengthBytes: Math.min(lengthBytes, directoryBytesMax) };
      const { records, usedBytes } = parseRecords(viewOf(bytes), recordsMax, startBytes - offsetBytes);
      if (records.length > 0 || lengthBytes === 0)
        return { records, isTruncated: lengthBytes - usedBytes >= recordHeadBytes };
    }
    return undefined;
  }
  return undefined;
}

/** Returns the offset of a record's compressed data, or undefined if its local header is missing. */
export function* findZipData({ headerOffsetBytes }: ZipRecord): BytePlan<number | undefined> {
  const header = viewOf(yield { offsetBytes: headerOffsetBytes, lengthBytes: 30 });
  if (header.byteLength < 30 || header.getUint32(0, true) !== signatures.localHeader) return undefined;
  return headerOffsetBytes + 30 + header.getUint16(26, true) + header.getUint16(28, true);
}

function parseRecords(
  view: DataView,
  recordsMax: number,
  shiftBytes: number,
): { records: ZipRecord[]; usedBytes: number } {
  const records: ZipRecord[] = [];
  let at = 0;
  while (records.length < recordsMax && at + recordHeadBytes <= view.byteLength) {
    const [nameBytes, extraBytes] = [view.getUint16(at + 28, true), view.getUint16(at + 30, true)];
    const next = at + recordHeadBytes + nameBytes + extraBytes + view.getUint16(at + 32, true);
    if (view.getUint32(at, true) !== signatures.record || next > view.byteLength) break;
    const extra = viewOf(bytesAt(view, at + recordHeadBytes + nameBytes, extraBytes));
    const unicodeName = extraField(extra, extraIds.unicodePath)?.subarray(5);
    const wide = viewOf(extraField(extra, extraIds.zip64) ?? new Uint8Array());
    let wideAt = 0;
    // Zip64 holds the numbers that did not fit, in this order.
    const [sizeBytes = 0, packedBytes = 0, headerOffsetBytes = 0] = [24, 20, 42].map((field) => {
      const value = view.getUint32(at + field, true);
      if (value !== inZip64 || wideAt + 8 > wide.byteLength) return value;
      wideAt += 8;
      return uint64(wide, wideAt - 8);
    });
    const flags = view.getUint16(at + 8, true);
    records.push({
      name: unicodeName?.length ? unicodeName : bytesAt(view, at + recordHeadBytes, nameBytes),
      isUtf8: Boolean(unicodeName?.length) || (flags & 0x800) !== 0,
      isEncrypted: (flags & 1) !== 0,
      method: view.getUint16(at + 10, true),
      dosTime: view.getUint32(at + 12, true),
      packedBytes,
      sizeBytes,
      headerOffsetBytes: headerOffsetBytes + shiftBytes,
    });
    at = next;
  }
  return { records, usedBytes: at };
}

function extraField(extra: DataView, id: number): Uint8Array | undefined {
  for (let at = 0; at + 4 <= extra.byteLength; at += 4 + extra.getUint16(at + 2, true)) {
    const lengthBytes = Math.min(extra.getUint16(at + 2, true), extra.byteLength - at - 4);
    if (extra.getUint16(at, true) === id) return bytesAt(extra, at + 4, lengthBytes);
  }
  return undefined;
}

const uint64 = (view: DataView, at: number): number => Number(view.getBigUint64(at, true));
