import {
  isChained,
  placeOf,
  readRecordBody,
  readRecordHeader,
  recordAlignmentBytes,
  recordBytes,
  type RecordHeader,
} from "./record.ts";
import { segmentHeaderBytes } from "./segment-header.ts";

/** A valid record in a segment. */
export interface ScannedRecord {
  readonly offset: number;
  readonly header: RecordHeader;
  /** Shares memory with the segment's bytes. */
  readonly body: Uint8Array;
  /** The damage between the previous record and this one. */
  readonly damage?: SegmentDamage;
}

/** Position and description of unreadable data. */
export interface SegmentDamage {
  readonly offset: number;
  readonly reason: string;
}

/** Why the scan ended before the end of the segment. */
export interface SegmentProblem extends SegmentDamage {
  /**
   * The reason why the scan ended. `unused` means that only preallocated zeros follow. `torn` means that the bytes
   * after `offset` were never synced, so nothing depends on them and they may be removed. `corrupt` means that those
   * bytes were synced but have since been damaged, and that no valid record follows.
   */
  readonly kind: "unused" | "torn" | "corrupt";
}

/** The content of a segment. */
export interface SegmentScan {
  readonly records: readonly ScannedRecord[];
  /** Position for the next record. */
  readonly endOffset: number;
  /**
   * The chain value of the last valid record. It is undefined if there is no valid record and the previous chain value
   * is lost.
   */
  readonly chain: Uint8Array | undefined;
  readonly problem: SegmentProblem | undefined;
}

export interface ScanOptions {
  /** The segment's sequence number. */
  readonly sequence: number;
  /** Chain value of the previous record; undefined if it is lost. */
  readonly previousChain: Uint8Array | undefined;
  readonly salt: number;
  readonly isLast: boolean;
}

/**
 * Reads a segment's records in order. Each record states how much of the segment had been synced when the record was
 * written. Unreadable data counts as a torn write only in the last segment, and only if no later record shows that the
 * data had been synced. Any other damage breaks the hash chain, so the scan resumes at the next valid record whose
 * `place` field matches its actual position.
 */
export function scanSegment(bytes: Uint8Array, options: ScanOptions): SegmentScan {
  const { salt, sequence, isLast } = options;
  const records: ScannedRecord[] = [];
  let offset = segmentHeaderBytes;
  let chain = options.previousChain;
  let damage: SegmentDamage | undefined;
  while (offset < bytes.length) {
    const found = readRecord(bytes, offset, { salt, sequence, previousChain: chain });
    if (typeof found !== "string") {
      records.push(damage === undefined ? found : { ...found, damage });
      damage = undefined;
      chain = found.header.chain;
      offset += recordBytes(found.header.bodyBytes);
      continue;
    }
    if (isLast && bytes.subarray(offset).every((byte) => byte === 0))
      return { records, endOffset: offset, chain, problem: { offset, kind: "unused", reason: found } };
    const isTorn = isLast && syncedBytesAfter(bytes, offset, salt) <= offset;
    const next = isTorn ? undefined : findRecord(bytes, offset, { salt, sequence });
    if (next === undefined) {
      const kind = isTorn ? "torn" : "corrupt";
      return { records, endOffset: offset, chain, problem: { offset, kind, reason: found } };
    }
    damage = { offset, reason: found };
    chain = undefined;
    offset = next;
  }
  return { records, endOffset: offset, chain, problem: undefined };
}

interface RecordLink {
  readonly salt: number;
  readonly sequence: number;
  readonly previousChain: Uint8Array | undefined;
}

/** Returns the record at `offset`, or the reason why there is no valid one. */
function readRecord(bytes: Uint8Array, offset: number, link: RecordLink): ScannedRecord | string {
  const { salt, sequence, previousChain } = link;
  const header = readRecordHeader(bytes, offset, salt);
  if (header === undefined) return "the record header is invalid";
  const body = readRecordBody(bytes, offset, header);
  if (body === undefined) return "the record body fails its CRC-32 check";
  if (offset + recordBytes(header.bodyBytes) > bytes.length) return "the padding is missing";
  if (previousChain === undefined) {
    if (header.place !== placeOf(sequence, offset)) return "the record was written for another position";
  } else if (!isChained(bytes, offset, { header, body, previousChain })) return "the hash chain is broken";
  return { offset, header, body };
}

/** Returns the offset of the next valid record whose place number shows that it was written there. */
function findRecord(
  bytes: Uint8Array,
  offset: number,
  link: { readonly salt: number; readonly sequence: number },
): number | undefined {
  for (let at = offset; at < bytes.length; at += recordAlignmentBytes) {
    if (typeof readRecord(bytes, at, { ...link, previousChain: undefined }) !== "string") return at;
  }
  return undefined;
}

/** The largest synced size in any valid record header after `offset`. */
function syncedBytesAfter(bytes: Uint8Array, offset: number, salt: number): number {
  let synced = 0;
  for (let at = offset + recordAlignmentBytes; at < bytes.length; at += recordAlignmentBytes) {
    const header = readRecordHeader(bytes, at, salt);
    if (header !== undefined) synced = Math.max(synced, header.syncedBytes);
  }
  return synced;
}
