import { crc32 } from "node:zlib";
import type { Outcome } from "../thumbnails.ts";
import type { FailureReason } from "../core/failure.ts";

interface Scope {
  readonly untilMs: number;
  /** Of the file's name, which can decide how it is read. */
  readonly extension: string;
}

/** A cached picture, or a cached failure with what it holds for. */
export type CacheRecord =
  | { readonly kind: "made"; readonly bytes: Uint8Array }
  | (Scope & { readonly kind: "none" })
  | (Scope & { readonly kind: "failed"; readonly reason: FailureReason });

const checksumBytes = 4;
const typeOfPicture = 1;
const typeOfFailure = 2;

/** Format: CRC-32 of the rest, one byte for the type, then the picture or JSON. */
export function encodeRecord(record: CacheRecord): Uint8Array {
  const isMade = record.kind === "made";
  const content = isMade ? record.bytes : new TextEncoder().encode(JSON.stringify(record));
  const encoded = new Uint8Array(checksumBytes + 1 + content.length);
  encoded[checksumBytes] = isMade ? typeOfPicture : typeOfFailure;
  encoded.set(content, checksumBytes + 1);
  new DataView(encoded.buffer).setUint32(0, crc32(encoded.subarray(checksumBytes)));
  return encoded;
}

/** Undefined if the record is damaged. Files are not synced, so a power cut can leave incomplete ones. */
export function decodeRecord(encoded: Uint8Array): CacheRecord | undefined {
  if (encoded.length <= checksumBytes) return undefined;
  const rest = encoded.subarray(checksumBytes);
  if (new DataView(encoded.buffer, encoded.byteOffset).getUint32(0) !== crc32(rest)) return undefined;
  const content = rest.subarray(1);
  if (rest[0] === typeOfPicture) return { kind: "made", bytes: content };
  return JSON.parse(new TextDecoder().decode(content)) as CacheRecord;
}

/** Returns the cached outcome; undefined if a cached failure has expired, or was that of another extension. */
export function outcomeOfRecord(record: CacheRecord, extension: string, nowMs: number): Outcome | undefined {
  if (record.kind === "made") return record;
  if (record.untilMs <= nowMs || record.extension !== extension) return undefined;
  return record.kind === "none" ? { kind: "none" } : { kind: "failed", reason: record.reason };
}
