import type { EventOf } from "../../kernel/events.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { archiveKey, archivesSet, archiveTable } from "./state.ts";

/** Stores the list of a zip's contents. */
export function evolveArchiveSaved(tables: Tables, event: EventOf<"archiveKept">): void {
  const { archiveId, ownerId, manifest, expiresAtMs } = event;
  tables.set(archiveTable, [archiveId], { ownerId, manifest, expiresAtMs });
  for (const group of [ownerId, 0]) orderedInsert(tables, archivesSet(group), archiveKey(expiresAtMs, archiveId));
}

/** Nobody can go on with the download. */
export function evolveArchiveEnded(tables: Tables, { archiveId }: EventOf<"archiveEnded">): void {
  const archive = tables.get(archiveTable, [archiveId]);
  if (archive === undefined) return;
  tables.delete(archiveTable, [archiveId]);
  const key = archiveKey(archive.expiresAtMs, archiveId);
  for (const group of [archive.ownerId, 0]) orderedRemove(tables, archivesSet(group), key);
}
