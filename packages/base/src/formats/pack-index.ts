/**
 * The index that compaction writes at the end of a pack, so that a restore can find the files in the pack
 * (docs/reference/formats/chunk-file.md).
 */
import { sumOf } from "../sum-of.ts";

/** "HFPACKIX" in ASCII. */
const magic = 0x48_46_50_41_43_4b_49_58n;
/** An entry consists of a 64-bit version id and a 32-bit length. */
const entryBytes = 12;
/** Compaction writes far fewer entries. The limit bounds the work for a file that merely looks like a pack. */
const entriesMax = 4096;

/** The size of the footer, which holds the number of entries and the magic number. */
export const packIndexFooterBytes = 12;

/** Describes the content of one file in a pack. The contents are stored back to back, starting at offset 0. */
export interface PackIndexEntry {
  /** The oldest file version that has this content. */
  readonly versionId: bigint;
  readonly lengthBytes: number;
}

/** Size of the index for a number of entries. */
export function packIndexBytes(entryCount: number): number {
  return entryCount * entryBytes + packIndexFooterBytes;
}

/** Encodes the index, which is appended after the content of the last entry. */
export function encodePackIndex(entries: readonly PackIndexEntry[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(packIndexBytes(entries.length)));
  for (const [position, { versionId, lengthBytes }] of entries.entries()) {
    view.setBigUint64(position * entryBytes, versionId);
    view.setUint32(position * entryBytes + 8, lengthBytes);
  }
  view.setUint32(entries.length * entryBytes, entries.length);
  view.setBigUint64(entries.length * entryBytes + 4, magic);
  return new Uint8Array(view.buffer);
}

/** Whether the bytes end with the footer of an index. The last `packIndexFooterBytes` of a chunk are enough. */
export function endsLikePackIndex(bytes: Uint8Array): boolean {
  return bytes.length >= packIndexFooterBytes && viewOf(bytes).getBigUint64(bytes.length - 8) === magic;
}

/** Decodes the index of a whole chunk. Returns no entries if the chunk has no index that matches its length. */
export function decodePackIndex(chunk: Uint8Array): readonly PackIndexEntry[] {
  if (!endsLikePackIndex(chunk)) return [];
  const view = viewOf(chunk);
  const count = view.getUint32(chunk.length - packIndexFooterBytes);
  const contentBytes = chunk.length - packIndexBytes(count);
  if (count > entriesMax || contentBytes < count) return [];
  const entries = Array.from({ length: count }, (_, position) => ({
    versionId: view.getBigUint64(contentBytes + position * entryBytes),
    lengthBytes: view.getUint32(contentBytes + position * entryBytes + 8),
  }));
  return sumOf(entries, (entry) => entry.lengthBytes) === contentBytes ? entries : [];
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
