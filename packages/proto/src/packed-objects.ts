/** Encodes the objects of an S3 listing as one byte array, which is several times faster than protobuf messages. */
import { assert, ByteReader, type ByteWriter } from "@holdfast/base";

/** An object as a listing shows it. */
export interface ListedObject {
  readonly key: string;
  /** The ETag without its quotes. */
  readonly etag: string;
  readonly sizeBytes: number;
  /** S3's LastModified, in ms since 1970. */
  readonly storedAtMs: number;
}

/** Appends an object. */
export function packObject(writer: ByteWriter, key: string, object: Omit<ListedObject, "key">): void {
  writer.text(key);
  writer.text(object.etag);
  writer.varint(object.sizeBytes);
  writer.varint(object.storedAtMs);
}

/** Decodes all objects that `packObject` has written. */
export function unpackObjects(bytes: Uint8Array): ListedObject[] {
  const reader = new ByteReader(bytes);
  const objects: ListedObject[] = [];
  while (reader.remaining > 0)
    objects.push({ key: reader.text(), etag: reader.text(), sizeBytes: reader.varint(), storedAtMs: reader.varint() });
  assert(reader.isComplete, "packed objects are whole");
  return objects;
}
