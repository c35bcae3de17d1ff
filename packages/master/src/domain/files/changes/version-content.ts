import { must } from "@holdfast/base";
import { chunkTable, type ChunkRow } from "../../cluster/chunks/tables.ts";
import type { TableReader } from "../../store/tables.ts";
import type { VersionRecord } from "../tree/entry-record.ts";

/** The bytes of a version, without whose they are. */
export type VersionContent = Pick<
  VersionRecord,
  | "sizeBytes"
  | "sha256"
  | "crc32"
  | "chunkIds"
  | "offsetBytes"
  | "inlineContent"
  | "clientChecksums"
  | "objectEtag"
  | "objectMetadata"
>;

/** The fields with which a `versionCommitted` event shares the bytes of another version. */
export function contentOf(version: VersionContent): VersionContent {
  const { sizeBytes, sha256, crc32, chunkIds, offsetBytes, inlineContent, clientChecksums } = version;
  const { objectEtag, objectMetadata } = version;
  return {
    sizeBytes,
    sha256,
    crc32,
    chunkIds,
    offsetBytes,
    inlineContent,
    clientChecksums,
    objectEtag,
    objectMetadata,
  };
}

/** A run of bytes in a chunk, with the checksums of just these bytes. */
export interface Extent {
  readonly chunkId: number;
  readonly chunk: ChunkRow;
  readonly offsetBytes: number;
  readonly lengthBytes: number;
  readonly sha256: Uint8Array;
  readonly crc32: number | undefined;
}

/** The extents of a version in order; none if its content is inline. */
export function extentsOf(tables: TableReader, content: VersionContent): readonly Extent[] {
  const { offsetBytes, sizeBytes, sha256, crc32 } = content;
  return content.chunkIds.map((chunkId) => {
    const whole = wholeChunk(tables, chunkId);
    return offsetBytes === undefined ? whole : { ...whole, offsetBytes, lengthBytes: sizeBytes, sha256, crc32 };
  });
}

/** The extent that covers a chunk of a version or of an upload. */
export function wholeChunk(tables: TableReader, chunkId: number): Extent {
  const chunk = must(tables.get(chunkTable, [chunkId]), "a version's chunks are placed");
  return { chunkId, chunk, offsetBytes: 0, lengthBytes: chunk.lengthBytes, sha256: chunk.sha256, crc32: chunk.crc32 };
}
