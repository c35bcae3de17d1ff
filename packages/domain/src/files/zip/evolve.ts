import type { EventOf } from "../../kernel/events.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { linkTable } from "../../tree/access/links.ts";
import { locate } from "../../tree/places/locate.ts";
import { allArchivesSet, archiveKey, archivesSet, archiveTable, linkArchiveKey, linkArchivesSet } from "./state.ts";

/** Stores the manifest of a zip download. */
export function evolveArchiveSaved(tables: Tables, event: EventOf<"archiveKept">): void {
  const { archiveId, ownerId, manifest, expiresAtMs } = event;
  const linkOwnerId = linkOwnerOf(tables, ownerId);
  tables.set(archiveTable, [archiveId], { ownerId, manifest, expiresAtMs, linkOwnerId });
  if (linkOwnerId !== undefined) orderedInsert(tables, linkArchivesSet(linkOwnerId), linkArchiveKey(archiveId, event));
  for (const set of [archivesSet(ownerId), allArchivesSet])
    orderedInsert(tables, set, archiveKey(expiresAtMs, archiveId));
}

/** Deletes the manifest of a zip download, after which the download cannot be resumed. */
export function evolveArchiveEnded(tables: Tables, { archiveId }: EventOf<"archiveEnded">): void {
  const archive = tables.get(archiveTable, [archiveId]);
  if (archive === undefined) return;
  tables.delete(archiveTable, [archiveId]);
  const key = archiveKey(archive.expiresAtMs, archiveId);
  for (const set of [archivesSet(archive.ownerId), allArchivesSet]) orderedRemove(tables, set, key);
  if (archive.linkOwnerId !== undefined)
    orderedRemove(tables, linkArchivesSet(archive.linkOwnerId), linkArchiveKey(archiveId, archive));
}

/** Returns the owner of a link's entry, or undefined if the id does not belong to a link. */
export function linkOwnerOf(tables: TableReader, linkId: number): number | undefined {
  const link = tables.get(linkTable, [linkId]);
  return link && locate(tables, link.entryId)?.ownerId;
}
