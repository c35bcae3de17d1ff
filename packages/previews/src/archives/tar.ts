import { isUtf8 } from "node:buffer";
import type { Writable } from "node:stream";
import { constants, createGunzip, createZstdDecompress } from "node:zlib";
import { createDecoder } from "@holdfast/text";
import { extract, type Header } from "tar-stream";
import { DecodeFailure } from "../decoders/source-file.ts";
import {
  asDamage,
  decompressedPieceBytes,
  readAll,
  through,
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
  let isAfterUnknownType = false;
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
      const item = itemOf(entry);
      isAfterUnknownType = entry.header.type === null;
      contentEndBytes = entry.header.byteOffset + (item.kind === "folder" ? 0 : entry.header.size);
      yield item;
      entry.resume();
    }
  } catch (thrown) {
    const isOtherFormat =
      (itemCount === 0 || isAfterUnknownType) && thrown instanceof DecodeFailure && /tar header/.test(thrown.message);
    throw isOtherFormat ? new DecodeFailure("unknown", "the file is not a tar archive") : thrown;
  }
  // The parser does not notice if an archive was cut off between two entries. gzip has its own check for that.
  if (compression !== "gzip" && expandedBytes < contentEndBytes + blockBytes)
    throw new DecodeFailure("damaged", "the archive has no end marker");
}

function createDecompressor(compression: "gzip" | "zstd", { windowBytesMax }: ArchiveLimits) {
  if (compression === "gzip") return createGunzip({ chunkSize: decompressedPieceBytes });
  const params =
    windowBytesMax === undefined ? {} : { [constants.ZSTD_d_windowLogMax]: Math.floor(Math.log2(windowBytesMax)) };
  return createZstdDecompress({ chunkSize: decompressedPieceBytes, params });
}

function itemOf(entry: TarEntry): ArchiveItem {
  const { name, linkname, type, size, mtime } = entry.header;
  const pax = entry.header.pax ?? {};
  const sparseBytes = sparseSizeOf(pax);
  const isOldSparse = sparseBytes === undefined && Object.keys(pax).some((key) => key.startsWith("GNU.sparse."));
  const kind = isOldSparse ? "unsupported" : (kindByType[type] ?? "unsupported");
  const content = () =>
    sparseBytes === undefined
      ? contentOf(entry)
      : expandSparseFile(contentOf(entry), { storedBytes: size, sizeBytes: sparseBytes });
  const modifiedAtMs = pax["mtime"] === undefined ? mtime.getTime() : Number(pax["mtime"]) * 1000;
  return {
    path: pax["GNU.sparse.name"] || pax["path"] || decodeName(name),
    kind,
    sizeBytes: kind === "folder" ? 0 : (sparseBytes ?? size),
    linkedPath: type === "link" ? pax["linkpath"] || decodeName(linkname ?? "") : undefined,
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

function decodeName(latin1: string): string {
  const name = Buffer.from(latin1, "latin1");
  return isUtf8(name) ? name.toString() : createDecoder("windows-1252").decode(name);
}
