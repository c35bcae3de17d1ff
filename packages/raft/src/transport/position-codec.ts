import { ByteReader, ByteWriter } from "@holdfast/base";
import type { SnapshotMeta } from "../core/log/entries.ts";
import { readSnapshotMeta, writeSnapshotMeta } from "./entry-codec.ts";

/** Encodes a snapshot's position, membership and context. */
export function encodePosition(meta: SnapshotMeta): Uint8Array {
  const writer = new ByteWriter(256);
  writePosition(writer, meta);
  return writer.finish();
}

/** Decodes untrusted bytes. Undefined when they are malformed. */
export function decodePosition(bytes: Uint8Array): SnapshotMeta | undefined {
  const reader = new ByteReader(bytes);
  const meta = readPosition(reader);
  return reader.isComplete ? meta : undefined;
}

/** Writes a position as part of a larger record. */
export function writePosition(writer: ByteWriter, meta: SnapshotMeta): void {
  writeSnapshotMeta(writer, meta);
  writer.sized(meta.context ?? new Uint8Array(0));
}

/** Reads a position from a larger record. Check the reader for errors. */
export function readPosition(reader: ByteReader): SnapshotMeta {
  const meta = readSnapshotMeta(reader);
  const context = Uint8Array.from(reader.sized());
  return context.length === 0 ? meta : { ...meta, context };
}
