import { ByteWriter } from "@holdfast/base";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import { blob, record } from "../../store/value-codec.ts";
import { entryKind, type EntryRecord } from "./entry-record.ts";

/** The encoded `BucketSettings` of folders that have any; key: entry id. */
export const bucketSettingsTable = defineTable({
  name: "bucketSettings",
  tag: 0x49,
  keyParts: [idPart],
  value: record<{ readonly settings: Uint8Array }>({ settings: blob }),
});

/** Folders whose children after this key of `childrenSet` may still be missing in `childrenByKeySet`; key: entry id. */
export const keyIndexingTable = defineTable({
  name: "keyIndexing",
  tag: 0x4a,
  keyParts: [idPart],
  value: record<{ readonly afterKey: Uint8Array }>({ afterKey: blob }),
});

/** The children of a folder with `hasKeyIndex`, in the order of their S3 keys; keys by `childKey`. */
export function childrenByKeySet(folderId: number): OrderedSet {
  return { family: orderedFamily.childrenByKey, group: folderId };
}

/** What an entry adds to the key of its folder. */
export function keyPartOf({ kind, name, spelling = name }: EntryRecord): string {
  return kind === entryKind.folder ? `${spelling}/` : spelling;
}

const writer = new ByteWriter(1024);

/** The UTF-8 of `keyPartOf`, a zero byte, and the id. */
export function childKey(entryId: number, entry: EntryRecord): Uint8Array {
  writer.restart();
  writer.utf8(keyPartOf(entry));
  writer.byte(0);
  writer.bigEndian(entryId, 8);
  return writer.take();
}
