import { crc32, createInflateRaw, inflateRawSync } from "node:zlib";
import { plainBytes, sumOf } from "@holdfast/base";
import { clampRange } from "../core/byte-plan.ts";
import { endsSplitZip, localHeaderBytes, localTimeMsOf, zipDataOffsetOf, zipMethods } from "../core/zip-directory.ts";
import { DecodeFailure, runPlan, type SourceFile } from "../decoders/source-file.ts";
import { readZipEntries, type ZipEntry } from "../decoders/zip-archive.ts";
import {
  asDamage,
  decompressedPieceBytes,
  readAll,
  through,
  UnsupportedArchive,
  type ArchiveFile,
  type ArchiveItem,
  type ArchiveLimits,
} from "./archive.ts";
import { inflate64 } from "./deflate64.ts";
import { SequentialReader } from "./sequential-reader.ts";

/** The directory is held in memory, so its size is limited to this many bytes for each item that is allowed. */
const directoryBytesPerItem = 270;
/** A file up to this size is decompressed with one synchronous call, which is several times faster than a stream. */
const smallBytesMax = 256 * 1024;
/** The first entry follows a marker of this length if a zip was written to be split, but fitted into one part. */
const splitMarkerBytes = 4;

/**
 * Yields the items of a zip in the order of their data. It checks the whole directory before it yields the first item.
 * Set `hasPrefix` if other data precedes the zip, as in a self-extracting archive.
 */
export async function* readZip(
  file: ArchiveFile,
  limits: ArchiveLimits,
  { hasPrefix }: { readonly hasPrefix: boolean },
): AsyncGenerator<ArchiveItem> {
  const entries = await readDirectory(file, limits);
  // If a truncated zip ends inside a zip that it contains, the directory that was found belongs to that inner zip.
  if (!hasPrefix && (entries[0]?.headerOffsetBytes ?? 0) > splitMarkerBytes)
    throw new DecodeFailure("damaged", "the directory does not belong to the zip");
  const endOf = (position: number): number => entries[position + 1]?.headerOffsetBytes ?? file.sizeBytes;
  // A zip bomb lets many entries share the same compressed data.
  if (entries.some((one, position) => one.headerOffsetBytes + localHeaderBytes + one.packedBytes > endOf(position)))
    throw new DecodeFailure("damaged", "entries of the zip overlap");
  if (sumOf(entries, ({ sizeBytes }) => sizeBytes) > limits.expandedBytesMax)
    throw new DecodeFailure("tooLarge", "the zip expands too much");
  const reader = new SequentialReader(file);
  try {
    for (const [position, entry] of entries.entries())
      yield {
        path: entry.path,
        nameEncoding: entry.nameEncoding,
        kind: kindOf(entry),
        sizeBytes: entry.sizeBytes,
        modifiedAtMs: entry.modifiedAtMs ?? localTimeMsOf(entry.dosTime),
        isLocalTime: entry.modifiedAtMs === undefined,
        content: () => streamEntry(reader, entry, endOf(position)),
        wholeContent: () => readEntry(reader, entry, endOf(position)),
      };
  } finally {
    await reader.close();
  }
}

async function readDirectory(file: ArchiveFile, { itemsMax }: ArchiveLimits): Promise<readonly ZipEntry[]> {
  const { name, sizeBytes } = file;
  const source: SourceFile = {
    name,
    sizeBytes,
    head: new Uint8Array(),
    read: (range) => readAll(file.read(clampRange(range, sizeBytes))),
  };
  if (await runPlan(source, endsSplitZip(sizeBytes))) throw new UnsupportedArchive("split");
  const { entries, isTruncated, isDamaged } = await readZipEntries(
    source,
    { recordsMax: itemsMax, directoryBytesMax: itemsMax * directoryBytesPerItem },
    file.nameEncoding,
  );
  if (isDamaged) throw new DecodeFailure("damaged", "the directory of the zip is damaged");
  if (isTruncated) throw new DecodeFailure("tooMuchMemory", "the zip has too many entries");
  return entries.toSorted((one, other) => one.headerOffsetBytes - other.headerOffsetBytes);
}

function kindOf({ isFolder, type, sizeBytes, isEncrypted, method }: ZipEntry): ArchiveItem["kind"] {
  if (isFolder) return "folder";
  if (type === "link") return "link";
  // `zip` marks the data from its standard input as a pipe, so an entry with content is a file whatever its type.
  if (sizeBytes === 0 && type === "special") return "special";
  if (isEncrypted) return "encrypted";
  return Object.values<number>(zipMethods).includes(method) ? "file" : "unsupported";
}

/** Yields the verified content of an entry whose data must end at or before `endBytes`. */
async function* streamEntry(reader: SequentialReader, entry: ZipEntry, endBytes: number): AsyncGenerator<Uint8Array> {
  const header = await reader.read(entry.headerOffsetBytes, localHeaderBytes);
  const packed = reader.stream(dataOffsetOf(entry, header, endBytes), entry.packedBytes);
  let [sizeBytes, checksum] = [0, 0];
  for await (const piece of decompress(entry, packed)) {
    sizeBytes += piece.length;
    if (sizeBytes > entry.sizeBytes) break;
    checksum = crc32(piece, checksum);
    yield piece;
  }
  verify(entry, sizeBytes, checksum);
}

/** Like `streamEntry`, but returns the content in one piece. */
async function readEntry(reader: SequentialReader, entry: ZipEntry, endBytes: number): Promise<Uint8Array> {
  const { headerOffsetBytes, packedBytes, sizeBytes } = entry;
  if (Math.max(packedBytes, sizeBytes) > smallBytesMax || entry.method === zipMethods.deflated64)
    return readAll(streamEntry(reader, entry, endBytes));
  const header = await reader.read(headerOffsetBytes, localHeaderBytes);
  const packed = await reader.read(dataOffsetOf(entry, header, endBytes), packedBytes);
  const content = isCompressed(entry) ? inflateSmall(packed, sizeBytes) : new Uint8Array(packed);
  verify(entry, content.length, crc32(content));
  return content;
}

function decompress(entry: ZipEntry, packed: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  if (!isCompressed(entry)) return packed;
  if (entry.method === zipMethods.deflated64) return inflate64(packed);
  return through<Uint8Array>(packed, createInflateRaw({ chunkSize: decompressedPieceBytes }));
}

/** Some programs mark an empty file as deflated, without writing any data for it. */
function isCompressed({ method, packedBytes }: ZipEntry): boolean {
  return method !== zipMethods.stored && packedBytes > 0;
}

function dataOffsetOf(entry: ZipEntry, localHeader: Uint8Array, endBytes: number): number {
  const startBytes = zipDataOffsetOf(entry, localHeader);
  if (startBytes !== undefined && startBytes + entry.packedBytes <= endBytes) return startBytes;
  throw new DecodeFailure("damaged", "an entry of the zip has no valid header");
}

function inflateSmall(packed: Uint8Array, sizeBytes: number): Uint8Array {
  try {
    // One spare byte lets zlib finish without allocating a second buffer.
    const options = { chunkSize: Math.max(64, sizeBytes + 1), maxOutputLength: sizeBytes + 1 };
    return plainBytes(inflateRawSync(packed, options));
  } catch (thrown) {
    throw asDamage(thrown);
  }
}

function verify(entry: ZipEntry, sizeBytes: number, checksum: number): void {
  if (sizeBytes !== entry.sizeBytes || checksum !== entry.crc32)
    throw new DecodeFailure("damaged", "an entry of the zip does not match its size or checksum");
}
