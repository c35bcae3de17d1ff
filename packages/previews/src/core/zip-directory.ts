/** The central directory of a zip. Source: PKWARE's APPNOTE.TXT 6.3, sections 4.3 to 4.6. */
import type { BytePlan } from "./byte-plan.ts";

export interface ZipRecord {
  /** In an encoding that only `isUtf8` tells for sure. */
  readonly name: Uint8Array;
  readonly isUtf8: boolean;
  readonly isEncrypted: boolean;
  /** 0 is stored, 8 deflated. */
  readonly method: number;
  readonly packedBytes: number;
  readonly sizeBytes: number;
  readonly headerOffsetBytes: number;
  /** Date in the upper half, time in the lower one; without a time zone. */
  readonly dosTime: number;
}

export interface ZipDirectory {
  readonly records: readonly ZipRecord[];
  /** There are more than these. */
  readonly isTruncated: boolean;
}

const tailBytes = 128 * 1024;
const directoryBytesMax = 16 * 1024 * 1024;
const endBytes = 22;
const recordHeadBytes = 46;
const inZip64 = 0xffff_ffff;

/**
 * Reads up to `recordsMax` records; undefined if there is no directory. Other bytes may surround the zip. The number of
 * records that the zip states is ignored, because some writers let it overflow.
 */
export function* readZipDirectory(fileBytes: number, recordsMax: number): BytePlan<ZipDirectory | undefined> {
  const tailOffsetBytes = Math.max(0, fileBytes - tailBytes);
  const tail = viewOf(yield { offsetBytes: tailOffsetBytes, lengthBytes: fileBytes - tailOffsetBytes });
  for (let at = tail.byteLength - endBytes; at >= 0; at--) {
    if (tail.getUint32(at, true) !== 0x06054b50) continue;
    const endOffsetBytes = tailOffsetBytes + at;
    let [lengthBytes, offsetBytes] = [tail.getUint32(at + 12, true), tail.getUint32(at + 16, true)];
    if (at >= 20 && tail.getUint32(at - 20, true) === 0x07064b50) {
      const end = viewOf(yield { offsetBytes: uint64(tail, at - 12), lengthBytes: 56 });
      if (end.byteLength === 56) [lengthBytes, offsetBytes] = [uint64(end, 40), uint64(end, 48)];
    }
    // The signature can also be a part of the comment.
    if (offsetBytes + lengthBytes > endOffsetBytes || (lengthBytes === 0 && endOffsetBytes > 76)) continue;
    // If other bytes were put before the zip, all its offsets are too small by their number.
    for (const startBytes of new Set([offsetBytes, endOffsetBytes - lengthBytes])) {
      const bytes =
        startBytes >= tailOffsetBytes
          ? bytesOf(tail, startBytes - tailOffsetBytes, lengthBytes)
          : yield { offsetBytes: startBytes, lengthBytes: Math.min(lengthBytes, directoryBytesMax) };
      const { records, usedBytes } = parseRecords(viewOf(bytes), recordsMax, startBytes - offsetBytes);
      if (records.length > 0 || lengthBytes === 0)
        return { records, isTruncated: lengthBytes - usedBytes >= recordHeadBytes };
    }
    return undefined;
  }
  return undefined;
}

/** Where the packed bytes of a record begin; undefined if its local header is missing. */
export function* findZipData({ headerOffsetBytes }: ZipRecord): BytePlan<number | undefined> {
  const header = viewOf(yield { offsetBytes: headerOffsetBytes, lengthBytes: 30 });
  if (header.byteLength < 30 || header.getUint32(0, true) !== 0x04034b50) return undefined;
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
    if (view.getUint32(at, true) !== 0x02014b50 || next > view.byteLength) break;
    const extra = viewOf(bytesOf(view, at + recordHeadBytes + nameBytes, extraBytes));
    const unicodeName = extraField(extra, 0x7075)?.subarray(5);
    const wide = viewOf(extraField(extra, 0x0001) ?? new Uint8Array());
    let wideAt = 0;
    // Zip64 holds the numbers that did not fit, in this order.
    const [sizeBytes = 0, packedBytes = 0, headerOffsetBytes = 0] = [24, 20, 42].map((field) => {
      const value = view.getUint32(at + field, true);
      return value === inZip64 && wideAt + 8 <= wide.byteLength ? uint64(wide, (wideAt += 8) - 8) : value;
    });
    const flags = view.getUint16(at + 8, true);
    records.push({
      name: unicodeName?.length ? unicodeName : bytesOf(view, at + recordHeadBytes, nameBytes),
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
    if (extra.getUint16(at, true) === id) return bytesOf(extra, at + 4, lengthBytes);
  }
  return undefined;
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
const bytesOf = (view: DataView, at: number, length: number) =>
  new Uint8Array(view.buffer, view.byteOffset + at, length);
const uint64 = (view: DataView, at: number): number => Number(view.getBigUint64(at, true));
