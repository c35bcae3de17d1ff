import { createHash, hash } from "node:crypto";
import { crc32 } from "@node-rs/crc32";
import { assert, equalBytes } from "@holdfast/base";

/** Size of a record's header. Format: docs/reference/formats/raft-log.md. */
export const recordHeaderBytes = 64;
/** Records begin at multiples of this, which speeds up the search for the next record after damage. */
export const recordAlignmentBytes = 8;
/** Longer bodies are never written, so a larger length means damage. */
export const recordBodyBytesMax = 64 * 1024 * 1024;
/** Size of a value of the hash chain: a truncated SHA-256. */
export const chainBytes = 16;

/** "HFRr" as a little-endian number. */
const recordMagic = 0x72524648;
/** The part of the header that the hash chain covers: everything before the chain value. */
const chainedHeaderBytes = 40;
const headerCrcOffset = 60;
const lastTermOffset = 28;
/** Larger terms are not stored in the header. */
const lastTermMax = 0xffff_ffff;
const placeOffset = 56;
/** 2^32 divided by the golden ratio; distributes segment numbers evenly. */
const placeFactor = 2_654_435_761;

/** Types of records. The numbers must never change. */
export const recordTypes = { change: 1 } as const;

/** A validated record header. */
export interface RecordHeader {
  /** The initial value of the CRCs. */
  readonly salt: number;
  readonly type: number;
  readonly bodyBytes: number;
  readonly bodyCrc32: number;
  /** Index of the first entry in the body, or of the next entry if the body has none. */
  readonly firstIndex: number;
  readonly entryCount: number;
  /** Term of the log's last entry after this record. 0 when the log is empty, and in records of earlier versions. */
  readonly lastTerm: number;
  /**
   * Depends on segment and offset, so that a record that was copied elsewhere is not accepted. 0 in earlier versions.
   */
  readonly place: number;
  /** So many bytes of the segment were synced when this record was written, so damage there is not a torn write. */
  readonly syncedBytes: number;
  readonly chain: Uint8Array;
}

/**
 * Initial value of all CRCs in a log folder. It depends on the folder's random id, so neither an entry's data nor a
 * record of another folder can look like a record here.
 */
export function recordSalt(incarnation: Uint8Array): number {
  return crc32(incarnation);
}

/** Properties of a record for `sealRecord`. */
export interface RecordSeal {
  readonly salt: number;
  readonly type: number;
  readonly firstIndex: number;
  readonly entryCount: number;
  readonly lastTerm: number;
  readonly place: number;
  readonly syncedBytes: number;
  readonly previousChain: Uint8Array;
}

/** The place number of a record at this position; never 0. */
export function placeOf(segment: number, offset: number): number {
  return (Math.imul(segment, placeFactor) + offset / recordAlignmentBytes) >>> 0 || 1;
}

/** Size of a record with this body, with header and padding. */
export function recordBytes(bodyBytes: number): number {
  const exact = recordHeaderBytes + bodyBytes;
  return Math.ceil(exact / recordAlignmentBytes) * recordAlignmentBytes;
}

/**
 * Fills in the header of a record. `record` consists of space for the header, the body, and padding. Returns the chain
 * value for the next record.
 */
export function sealRecord(record: Uint8Array, bodyBytes: number, seal: RecordSeal): Uint8Array {
  assert(bodyBytes <= recordBodyBytesMax, "a record's body is within its limit");
  const view = new DataView(record.buffer, record.byteOffset, recordHeaderBytes);
  const body = record.subarray(recordHeaderBytes, recordHeaderBytes + bodyBytes);
  view.setUint32(0, recordMagic, true);
  view.setUint32(4, bodyBytes, true);
  view.setUint32(8, seal.type, true);
  view.setUint32(12, crc32(body, seal.salt), true);
  setSafeInteger(view, 16, seal.firstIndex);
  view.setUint32(24, seal.entryCount, true);
  view.setUint32(lastTermOffset, seal.lastTerm <= lastTermMax ? seal.lastTerm : 0, true);
  setSafeInteger(view, 32, seal.syncedBytes);
  const chain = nextChain(seal.previousChain, record.subarray(0, chainedHeaderBytes), body);
  record.set(chain, chainedHeaderBytes);
  view.setUint32(placeOffset, seal.place, true);
  view.setUint32(headerCrcOffset, crc32(record.subarray(0, headerCrcOffset), seal.salt), true);
  return chain;
}

/** The header at `offset`; undefined when there is no valid one. */
export function readRecordHeader(bytes: Uint8Array, offset: number, salt: number): RecordHeader | undefined {
  if (offset + recordHeaderBytes > bytes.length) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset + offset, recordHeaderBytes);
  if (view.getUint32(0, true) !== recordMagic) return undefined;
  const crc = crc32(bytes.subarray(offset, offset + headerCrcOffset), salt);
  if (view.getUint32(headerCrcOffset, true) !== crc) return undefined;
  const header = {
    salt,
    type: view.getUint32(8, true),
    bodyBytes: view.getUint32(4, true),
    bodyCrc32: view.getUint32(12, true),
    firstIndex: Number(view.getBigUint64(16, true)),
    entryCount: view.getUint32(24, true),
    lastTerm: view.getUint32(lastTermOffset, true),
    place: view.getUint32(placeOffset, true),
    syncedBytes: Number(view.getBigUint64(32, true)),
    chain: Uint8Array.from(bytes.subarray(offset + chainedHeaderBytes, offset + chainedHeaderBytes + chainBytes)),
  };
  const isPossible =
    header.bodyBytes <= recordBodyBytesMax && Number.isSafeInteger(header.firstIndex + header.entryCount);
  return isPossible ? header : undefined;
}

/** The body of the record at `offset`; undefined when its CRC-32 does not match. Shares memory. */
export function readRecordBody(bytes: Uint8Array, offset: number, header: RecordHeader): Uint8Array | undefined {
  const start = offset + recordHeaderBytes;
  if (start + header.bodyBytes > bytes.length) return undefined;
  const body = bytes.subarray(start, start + header.bodyBytes);
  return crc32(body, header.salt) === header.bodyCrc32 ? body : undefined;
}

/** Whether the record at `offset` was written directly after the one with `previousChain`. */
export function isChained(
  bytes: Uint8Array,
  offset: number,
  link: { header: RecordHeader; body: Uint8Array; previousChain: Uint8Array },
): boolean {
  const chained = bytes.subarray(offset, offset + chainedHeaderBytes);
  return equalBytes(nextChain(link.previousChain, chained, link.body), link.header.chain);
}

/** Small records are copied together here, because hashing them in one call takes half as long as in four. */
const joined = new Uint8Array(2048);

function nextChain(previous: Uint8Array, headerStart: Uint8Array, body: Uint8Array): Uint8Array {
  const bodyOffset = previous.length + headerStart.length;
  const lengthBytes = bodyOffset + body.length;
  if (lengthBytes <= joined.length) {
    joined.set(previous);
    joined.set(headerStart, previous.length);
    joined.set(body, bodyOffset);
    const digest = hash("sha256", joined.subarray(0, lengthBytes), "buffer");
    return new Uint8Array(digest.buffer, digest.byteOffset, chainBytes);
  }
  const digest = createHash("sha256").update(previous).update(headerStart).update(body).digest();
  return new Uint8Array(digest.buffer, digest.byteOffset, chainBytes);
}

function setSafeInteger(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value >>> 0, true);
  view.setUint32(offset + 4, Math.floor(value / 0x1_0000_0000), true);
}
