import { fromHex, must } from "@holdfast/base";
import { textPart } from "../../store/key-codec.ts";
import { blob, later, optionalUint, record, uint } from "../../store/value-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import { oldestFirstKey } from "../../store/time-key.ts";

/** The contents of a zip file that is being downloaded. See `holdfast.events.v1.ArchiveKept`. */
export interface ArchiveRecord {
  readonly ownerId: number;
  readonly manifest: Uint8Array;
  readonly expiresAtMs: number;
  /** Set if `ownerId` is a link: who owned the link's entry at the time. From feature level 10. */
  readonly linkOwnerId?: number | undefined;
}

/** Archives; key: archive id, 32 hex digits. */
export const archiveTable = defineTable({
  name: "archive",
  tag: 0x14,
  keyParts: [textPart],
  value: record<ArchiveRecord>({ ownerId: uint, manifest: blob, expiresAtMs: uint, linkOwnerId: later(optionalUint) }),
});

/** An account's archives by expiry time; those of all accounts for owner 0. Keys by `archiveKey`. */
export function archivesSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.archives, group: ownerId };
}

/** The archives with this `linkOwnerId`; keys: their `archiveKey`, then the id of the link. */
export function linkArchivesSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.linkArchives, group: ownerId };
}

/** The expiry time, then the 16 bytes of the id. */
export function archiveKey(expiresAtMs: number, archiveId: string): Uint8Array {
  return oldestFirstKey(expiresAtMs, must(fromHex(archiveId), "an archive id is hex"));
}
