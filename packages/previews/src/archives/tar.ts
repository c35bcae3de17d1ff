import { isAscii, isUtf8 } from "node:buffer";
import type { Writable } from "node:stream";
import { constants, createGunzip, createZstdDecompress } from "node:zlib";
import type { NameEncoding } from "@holdfast/base";
import { extract, type Header } from "tar-stream";
import { nameDecoder } from "../decoders/name-encoding.ts";
import { DecodeFailure } from "../decoders/source-file.ts";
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
import { expandSparseFile, sparseSizeOf } from "./sparse-file.ts";

export type Compression = "none" | "gzip" | "zstd";

/** An entry of tar-stream, with the fields that its own types omit. */
interface TarEntry extends AsyncIterable<Uint8Array> {
  readonly header: Omit<Header, "pax"> & {
    /** The offset of the entry's content in the uncompressed archive. */
    readonly byteOffset: number;
    readonly typeflag: string;
    readonly pax: Readonly<Record<string, string>> | null;
  };
  resume(): void;
}

const blockBytes = 512;
/** With Latin-1, the bytes of a name arrive unchanged. The unknown format is that of Unix V7, which has no signature. */
const parserOptions: object = { filenameEncoding: "latin1", allowUnknownFormat: true };
const kindByType: Readonly<Record<string, ArchiveItem["kind"]>> = {
  file: "file",
  "contiguous-file": "file",
  directory: "folder",
  link: "link",
  symlink: "link",
  "block-device": "special",
  "character-device": "special",
  fifo: "special",
};
/** GNU tar's types for a folder in an incremental backup, and for a sparse file. */
const kindByFlag: Readonly<Record<string, ArchiveItem["kind"]>> = { D: "folder", S: "sparse" };
/** GNU tar's volume labels, and the ACLs and extended attributes of Solaris. */
const ignoredFlags = new Set(["V", "A", "E"]);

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
  let [expandedBytes, itemCount, contentEndBytes] = [0, 0, 0];
  // GNU tar's own format for sparse files adds blocks that the parser mistakes for content, so it loses its place.
  let isAfterSparseFile = false;
  async function* limited(): AsyncGenerator<Uint8Array> {
    for await (const piece of expanded) {
      expandedBytes += piece.length;
      if (expandedBytes > limits.expandedBytesMax) throw new DecodeFailure("tooLarge", "the archive expands too much");
      // The parser is synchronous, so it gets pieces that it can handle quickly.
      for (let at = 0; at < piece.length; at += decompressedPieceBytes)
        yield piece.subarray(at, at + decompressedPieceBytes);
    }
  }
  // The parser runs on the event loop, so patches/tar-stream@3.2.2.patch bounds its work for each header.
  const parser = extract(parserOptions) as unknown as Writable & AsyncIterable<TarEntry>;
  try {
    for await (const entry of through<TarEntry>(limited(), parser)) {
      if (++itemCount > limits.itemsMax) throw new DecodeFailure("tooMuchMemory", "the archive has too many entries");
      const { type, typeflag, byteOffset, size, name } = entry.header;
      // These entries continue a file from the previous volume, in GNU tar's own format and in the pax format.
      if (typeflag === "M" || (itemCount === 1 && /\/GNUFileParts[./]/.test(name)))
        throw new UnsupportedArchive("split");
      isAfterSparseFile ||= typeflag === "S";
      contentEndBytes = byteOffset + (type === "directory" ? 0 : size);
      if (!ignoredFlags.has(typeflag)) yield await itemOf(entry, file.nameEncoding);
      entry.resume();
    }
  } catch (thrown) {
    throw explained(thrown, { isAtStart: itemCount === 0, isAfterSparseFile });
  }
  // The parser does not notice if an archive was cut off between two entries. gzip has its own check for that.
  if (compression !== "gzip" && expandedBytes < contentEndBytes + blockBytes)
    throw new DecodeFailure("damaged", "the archive has no end marker");
}

/** Replaces the errors of the parser that do not mean damage. */
function explained(
  thrown: unknown,
  { isAtStart, isAfterSparseFile }: Record<"isAtStart" | "isAfterSparseFile", boolean>,
): unknown {
  if (!(thrown instanceof DecodeFailure)) return thrown;
  if (thrown.message.includes("Header exceeds max size")) return new UnsupportedArchive("largeHeader");
  if (!thrown.message.includes("tar header")) return thrown;
  if (isAfterSparseFile) return new UnsupportedArchive("sparse");
  return isAtStart ? new DecodeFailure("unknown", "the file is not a tar archive") : thrown;
}

function createDecompressor(compression: "gzip" | "zstd", { windowBytesMax }: ArchiveLimits) {
  if (compression === "gzip") return createGunzip({ chunkSize: decompressedPieceBytes });
  const params =
    windowBytesMax === undefined ? {} : { [constants.ZSTD_d_windowLogMax]: Math.floor(Math.log2(windowBytesMax)) };
  return createZstdDecompress({ chunkSize: decompressedPieceBytes, params });
}

async function itemOf(entry: TarEntry, encoding: NameEncoding | undefined): Promise<ArchiveItem> {
  const { name, linkname, type, typeflag, size } = entry.header;
  const pax = entry.header.pax ?? {};
  const sparseBytes = sparseSizeOf(pax);
  const isOldSparse = sparseBytes === undefined && Object.keys(pax).some((key) => key.startsWith("GNU.sparse."));
  // Old programs mark a folder only with a final slash.
  const isOldFolder = type === "file" && size === 0 && name.endsWith("/");
  const kind = isOldSparse
    ? "sparse"
    : (kindByType[isOldFolder ? "directory" : type] ?? kindByFlag[typeflag] ?? "unsupported");
  const content = () =>
    sparseBytes === undefined
      ? contentOf(entry)
      : expandSparseFile(contentOf(entry), { storedBytes: size, sizeBytes: sparseBytes });
  const modifiedAtMs = modifiedAtMsOf(entry);
  const decode = (inPax: string | undefined, inHeader: string) =>
    decodeName(inPax || inHeader, encoding, Boolean(inPax) && pax["hdrcharset"] !== "BINARY");
  return {
    ...(await decode(pax["GNU.sparse.name"] || pax["path"], name)),
    kind,
    sizeBytes: kind === "folder" ? 0 : (sparseBytes ?? size),
    linkedPath: type === "link" ? (await decode(pax["linkpath"], linkname ?? "")).path : undefined,
    modifiedAtMs: Number.isFinite(modifiedAtMs) ? modifiedAtMs : undefined,
    isLocalTime: false,
    content,
    wholeContent: () => readAll(content()),
  };
}

async function* contentOf(entry: TarEntry): AsyncGenerator<Uint8Array> {
  try {
    yield* entry;
  } catch (thrown) {
    throw asDamage(thrown);
  }
}

/** A name can be valid UTF-8 by chance, so a chosen encoding applies unless the archive declares the name as UTF-8. */
async function decodeName(
  latin1: string,
  chosen: NameEncoding | undefined,
  isDeclared: boolean,
): Promise<Pick<ArchiveItem, "path" | "nameEncoding">> {
  const name = Buffer.from(latin1, "latin1");
  if (isAscii(name) || (isUtf8(name) && (isDeclared || chosen === undefined)))
    return { path: name.toString(), nameEncoding: undefined };
  const nameEncoding = chosen ?? "windows-1252";
  return { path: (await nameDecoder(nameEncoding))(name), nameEncoding };
}

function modifiedAtMsOf({ header: { pax, mtime } }: TarEntry): number {
  if (pax?.["mtime"] !== undefined) return Number(pax["mtime"]) * 1000;
  return mtime.getTime();
}
