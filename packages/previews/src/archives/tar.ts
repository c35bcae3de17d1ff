import { isUtf8 } from "node:buffer";
import { constants, createGunzip, createZstdDecompress } from "node:zlib";
import type { NameEncoding } from "@holdfast/base";
import { nameDecoder } from "../decoders/name-encoding.ts";
import { DecodeFailure } from "../decoders/source-file.ts";
import {
  decompressedPieceBytes,
  readAll,
  through,
  UnsupportedArchive,
  type ArchiveFile,
  type ArchiveItem,
  type ArchiveLimits,
} from "./archive.ts";
import { expandSparseFile, readSparseHeader } from "./sparse-file.ts";
import { StreamReader } from "./stream-reader.ts";
import {
  blockBytes,
  checkedSize,
  parseHeader,
  parsePaxFields,
  textAt,
  type PaxFields,
  type TarHeader,
} from "./tar-header.ts";

export type Compression = "none" | "gzip" | "zstd";

/** The header of an item, with the extended headers before it applied. */
interface TarEntry extends TarHeader {
  readonly pax: PaxFields;
}

/** An extended header is parsed without a pause. Go's archive/tar has the same limit. */
const extendedBytesMax = 1024 * 1024;
const zeroBlock = new Uint8Array(blockBytes);
/** "S" is a sparse file of GNU tar, and "D" is a folder in one of its incremental backups. */
const kindByType: Readonly<Record<string, ArchiveItem["kind"]>> = {
  0: "file",
  1: "link",
  2: "link",
  3: "special",
  4: "special",
  5: "folder",
  6: "special",
  7: "file",
  S: "file",
  D: "folder",
};
/** The headers of pax and Solaris, and GNU tar's long paths and link targets. They describe the next item. */
const extendedTypes = "xXLK";
/** Global pax headers, GNU tar's volume labels and rename lists, and the ACLs and attributes of Solaris. */
const ignoredTypes = "gVNAE";

/**
 * Yields the items of a tar archive. A compressed archive has a single checksum at its end, so its items can be trusted
 * only once the generator has ended without an error. A plain tar archive has no checksums for its content.
 */
export async function* readTar(
  file: ArchiveFile,
  limits: ArchiveLimits,
  compression: Compression,
): AsyncGenerator<ArchiveItem> {
  const stored = file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes });
  const expanded =
    compression === "none" ? stored : through<Uint8Array>(stored, createDecompressor(compression, limits));
  const pieces = limited(expanded, limits);
  const reader = new StreamReader(pieces);
  try {
    for (let itemCount = 1; ; itemCount++) {
      // gzip has its own check for an archive that was cut off between two entries.
      if (compression !== "gzip" && (await reader.isAtEnd()))
        throw new DecodeFailure("damaged", "the archive has no end marker");
      const entry = await readEntry(reader);
      if (entry === undefined) return;
      if (itemCount > limits.itemsMax) throw new DecodeFailure("tooMuchMemory", "the archive has too many entries");
      const item = await itemOf(reader, entry, file.nameEncoding ?? "windows-1252");
      const endBytes = endOf(reader, entry);
      yield item;
      await reader.skipTo(endBytes);
    }
  } finally {
    await pieces.return(undefined);
  }
}

/** Enforces the limit on the size. Fewer bytes than a header are not a tar archive. */
async function* limited(expanded: AsyncIterable<Uint8Array>, limits: ArchiveLimits): AsyncGenerator<Uint8Array> {
  let expandedBytes = 0;
  for await (const piece of expanded) {
    expandedBytes += piece.length;
    if (expandedBytes > limits.expandedBytesMax) throw new DecodeFailure("tooLarge", "the archive expands too much");
    for (let at = 0; at < piece.length; at += decompressedPieceBytes)
      yield piece.subarray(at, at + decompressedPieceBytes);
  }
  if (expandedBytes < blockBytes) throw new DecodeFailure("unknown", "the file is not a tar archive");
}

function createDecompressor(compression: "gzip" | "zstd", { windowBytesMax }: ArchiveLimits) {
  if (compression === "gzip") return createGunzip({ chunkSize: decompressedPieceBytes });
  const params =
    windowBytesMax === undefined ? {} : { [constants.ZSTD_d_windowLogMax]: Math.floor(Math.log2(windowBytesMax)) };
  return createZstdDecompress({ chunkSize: decompressedPieceBytes, params });
}

/** Reads the headers of the next item. It continues after an end marker, because archives can be concatenated. */
async function readEntry(reader: StreamReader): Promise<TarEntry | undefined> {
  const extended = new Map<string, Buffer>();
  while (!(await reader.isAtEnd())) {
    const block = await reader.read(blockBytes);
    if (block.equals(zeroBlock)) continue;
    const header = parseHeader(block);
    if (header === undefined)
      throw new DecodeFailure(reader.offsetBytes === blockBytes ? "unknown" : "damaged", "a tar header is invalid");
    const { type, storedBytes } = header;
    const endBytes = endOf(reader, header);
    if (type === "M") throw new UnsupportedArchive("split");
    if (!(extendedTypes + ignoredTypes).includes(type)) return entryOf(header, extended);
    if (storedBytes <= extendedBytesMax) extended.set(type, await reader.read(storedBytes));
    else if (extendedTypes.includes(type)) throw new UnsupportedArchive("largeHeader");
    // In the pax format, this is the only sign that the first file is the rest of one in the previous volume.
    if (type === "g" && extended.get(type)?.includes(" GNU.volume.offset=") === true)
      throw new UnsupportedArchive("split");
    await reader.skipTo(endBytes);
  }
  if ([...extended.keys()].some((type) => extendedTypes.includes(type)))
    throw new DecodeFailure("damaged", "the archive ends after an extended header");
  return undefined;
}

function entryOf(header: TarHeader, extended: ReadonlyMap<string, Buffer>): TarEntry {
  const pax = parsePaxFields(extended.get("x") ?? extended.get("X") ?? Buffer.alloc(0));
  const [longPath, longLink] = [extended.get("L"), extended.get("K")].map((one) => one && textAt(one, 0, one.length));
  return {
    ...header,
    pax,
    path: pax.get("GNU.sparse.name") ?? pax.get("path") ?? longPath ?? header.path,
    linkedPath: pax.get("linkpath") ?? longLink ?? header.linkedPath,
    // Some programs state a size for a folder, but store no content.
    storedBytes: header.type === "5" ? 0 : checkedSize(pax.get("size") ?? header.storedBytes),
    modifiedAtMs: pax.has("mtime") ? Number(pax.get("mtime")) * 1000 : header.modifiedAtMs,
  };
}

function endOf({ offsetBytes }: StreamReader, { storedBytes }: TarHeader): number {
  return offsetBytes + Math.ceil(storedBytes / blockBytes) * blockBytes;
}

async function itemOf(reader: StreamReader, entry: TarEntry, encoding: NameEncoding): Promise<ArchiveItem> {
  const { type, storedBytes, modifiedAtMs } = entry;
  const sparse = await readSparseHeader(reader, entry, entry.pax);
  // Old programs mark a folder only with a final slash.
  const isOldFolder = type === "0" && storedBytes === 0 && entry.path.endsWith("/");
  const kind = isOldFolder ? "folder" : (kindByType[type] ?? "unsupported");
  const content = () =>
    sparse === undefined ? reader.stream(storedBytes) : expandSparseFile(reader, sparse, storedBytes);
  const decode = (name: Buffer): string => (isUtf8(name) ? name.toString() : nameDecoder(encoding)(name));
  const path = Buffer.from(entry.path, "latin1");
  return {
    path: decode(path),
    nameEncoding: isUtf8(path) ? undefined : encoding,
    kind,
    sizeBytes: kind === "folder" ? 0 : (sparse?.sizeBytes ?? storedBytes),
    linkedPath: type === "1" ? decode(Buffer.from(entry.linkedPath, "latin1")) : undefined,
    modifiedAtMs: Number.isFinite(modifiedAtMs) ? modifiedAtMs : undefined,
    isLocalTime: false,
    content,
    wholeContent: () => readAll(content()),
  };
}
