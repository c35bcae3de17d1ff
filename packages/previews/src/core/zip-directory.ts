/** The central directory of a zip. Source: PKWARE's APPNOTE.TXT 6.3, sections 4.3 to 4.6. */
import type { BytePlan } from "./byte-plan.ts";
import { bytesAt, viewOf } from "./bytes.ts";

export interface ZipRecord {
  /** The path as it is stored. Its encoding is unknown unless `isUtf8` is set. */
  readonly name: Uint8Array;
  readonly isUtf8: boolean;
  readonly isEncrypted: boolean;
  /** The compression method: one of `zipMethods`, or any other number. */
  readonly method: number;
  readonly packedBytes: number;
  readonly sizeBytes: number;
  readonly headerOffsetBytes: number;
  /** The date in the upper 16 bits and the time in the lower ones, without a time zone. */
  readonly dosTime: number;
  /** The modification time in ms since 1970, if an extra field records it with its time zone. */
  readonly modifiedAtMs: number | undefined;
  readonly crc32: number;
  /** What the entry is according to its Unix mode or its DOS attributes. */
  readonly type: "file" | "folder" | "link" | "special";
}

export interface ZipDirectory {
  readonly records: readonly ZipRecord[];
  /** Whether the zip has more records than were read. */
  readonly isTruncated: boolean;
  /** Whether reading stopped at an invalid record, rather than at a limit. */
  readonly isDamaged: boolean;
}

/** How much of a directory is read. */
export interface ZipDirectoryLimits {
  readonly recordsMax: number;
  readonly directoryBytesMax: number;
}

/** The compression methods that an extraction can read. */
export const zipMethods = { stored: 0, deflated: 8, deflated64: 9 } as const;
/** The length of a local header, without its name and extra fields. */
export const localHeaderBytes = 30;

const tailBytes = 128 * 1024;
const endBytes = 22;
const recordHeadBytes = 46;
/** The size of the Zip64 end record and its locator. In an empty zip, nothing else precedes the end record. */
const zip64EndBytes = 76;
/** A field with this value has its real value in the Zip64 extra field. */
const inZip64 = 0xffff_ffff;
const signatures = { record: 0x02014b50, localHeader: 0x04034b50, end: 0x06054b50, zip64Locator: 0x07064b50 };
const extraIds = { zip64: 0x0001, ntfs: 0x000a, timestamp: 0x5455, oldUnix: 0x5855, unicodePath: 0x7075 };
/** The values of "version made by" whose external attributes contain a Unix mode: Unix and macOS. */
const unixHosts = [3, 19];
const unixTypes: Readonly<Record<number, ZipRecord["type"]>> = { 0o04: "folder", 0o10: "file", 0o12: "link" };
const dosAttributes = { volumeLabel: 0x08, folder: 0x10 };
/** NTFS counts from 1601, in units of 100 ns. */
const ntfsEpochMs = Date.UTC(1601, 0);

/**
 * Reads up to `recordsMax` records from a zip file's directory, or returns undefined if there is no directory. The file
 * may contain other data before or after the archive. The record count stated in the archive is ignored, because some
 * zip writers let it overflow.
 */
export function* readZipDirectory(
  fileBytes: number,
  { recordsMax, directoryBytesMax }: ZipDirectoryLimits,
): BytePlan<ZipDirectory | undefined> {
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
      if (records.length === 0 && lengthBytes > 0) continue;
      const isTruncated = lengthBytes - usedBytes >= recordHeadBytes;
      const isAtLimit = records.length === recordsMax || lengthBytes > directoryBytesMax;
      return { records, isTruncated, isDamaged: isTruncated && !isAtLimit };
    }
    return undefined;
  }
  return undefined;
}

/** Returns whether a file ends like the last part of a split zip, whose end record has a disk number above 0. */
export function* endsSplitZip(fileBytes: number): BytePlan<boolean> {
  const lengthBytes = Math.min(fileBytes, tailBytes);
  const tail = viewOf(yield { offsetBytes: fileBytes - lengthBytes, lengthBytes });
  for (let at = tail.byteLength - endBytes; at >= 0; at--) {
    if (tail.getUint32(at, true) !== signatures.end || at + endBytes + tail.getUint16(at + 20, true) !== lengthBytes)
      continue;
    const isZip64 = at >= 20 && tail.getUint32(at - 20, true) === signatures.zip64Locator;
    return isZip64 ? tail.getUint32(at - 4, true) > 1 : tail.getUint16(at + 4, true) > 0;
  }
  return false;
}

/** Returns the offset of a record's compressed data, or undefined if its local header is missing. */
export function zipDataOffsetOf({ headerOffsetBytes }: ZipRecord, localHeader: Uint8Array): number | undefined {
  const header = viewOf(localHeader);
  if (header.byteLength < localHeaderBytes || header.getUint32(0, true) !== signatures.localHeader) return undefined;
  return headerOffsetBytes + localHeaderBytes + header.getUint16(26, true) + header.getUint16(28, true);
}

/**
 * Converts an MS-DOS time to ms since 1970, as if it were UTC. Returns undefined if it is invalid. Its fields, from the
 * highest bit: years since 1980, month, day, hour, minute, seconds / 2.
 */
export function localTimeMsOf(dosTime: number): number | undefined {
  const bits = (shift: number, count: number): number => (dosTime >>> shift) & ((1 << count) - 1);
  if (bits(21, 4) === 0 || bits(16, 5) === 0) return undefined;
  return Date.UTC(1980 + bits(25, 7), bits(21, 4) - 1, bits(16, 5), bits(11, 5), bits(5, 6), bits(0, 5) * 2);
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
    const dosTime = view.getUint32(at + 12, true);
    records.push({
      name: unicodeName?.length ? unicodeName : bytesAt(view, at + recordHeadBytes, nameBytes),
      isUtf8: Boolean(unicodeName?.length) || (flags & 0x800) !== 0,
      isEncrypted: (flags & 1) !== 0,
      method: view.getUint16(at + 10, true),
      dosTime,
      modifiedAtMs: exactTimeMsOf(extra, dosTime),
      crc32: view.getUint32(at + 16, true),
      type: typeOf(view.getUint8(at + 5), view.getUint32(at + 38, true)),
      packedBytes,
      sizeBytes,
      headerOffsetBytes: headerOffsetBytes + shiftBytes,
    });
    at = next;
  }
  return { records, usedBytes: at };
}

function typeOf(host: number, attributes: number): ZipRecord["type"] {
  const unixType = unixHosts.includes(host) ? attributes >>> 28 : 0;
  if (unixType !== 0) return unixTypes[unixType] ?? "special";
  if ((attributes & dosAttributes.folder) !== 0) return "folder";
  return (attributes & dosAttributes.volumeLabel) === 0 ? "file" : "special";
}

/** Reads the modification time from the extra field of 7-Zip and Windows, of Info-ZIP, or of the Finder. */
function exactTimeMsOf(extra: DataView, dosTime: number): number | undefined {
  const ntfs = extraField(extra, extraIds.ntfs);
  const ticks = ntfs !== undefined && ntfs.length >= 16 ? viewOf(ntfs).getBigUint64(8, true) : 0n;
  if (ticks > 0n) return ntfsEpochMs + Number(ticks / 10_000n);
  const timestamp = extraField(extra, extraIds.timestamp);
  const hasTimestamp = ((timestamp?.[0] ?? 0) & 1) === 1;
  const seconds = hasTimestamp ? timestamp?.subarray(1) : extraField(extra, extraIds.oldUnix)?.subarray(4);
  if (seconds === undefined || seconds.length < 4) return undefined;
  // The highest bit means either "before 1970" or "after January 2038". The MS-DOS year says which.
  const isLate = 1980 + (dosTime >>> 25) >= 2038;
  return 1000 * (isLate ? viewOf(seconds).getUint32(0, true) : viewOf(seconds).getInt32(0, true));
}

function extraField(extra: DataView, id: number): Uint8Array | undefined {
  for (let at = 0; at + 4 <= extra.byteLength; at += 4 + extra.getUint16(at + 2, true)) {
    const lengthBytes = Math.min(extra.getUint16(at + 2, true), extra.byteLength - at - 4);
    if (extra.getUint16(at, true) === id) return bytesAt(extra, at + 4, lengthBytes);
  }
  return undefined;
}

const uint64 = (view: DataView, at: number): number => Number(view.getBigUint64(at, true));
