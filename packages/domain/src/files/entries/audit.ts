/** The lines of the audit log for changes to files and folders. */
import type { AuditAction } from "@holdfast/base";
import type { AuditRule } from "../../kernel/audit.ts";
import type { EventOf } from "../../kernel/events.ts";
import { entryTable } from "../../tree/entries/entries.ts";

/** The line for a new folder. */
export const auditNewFolder: AuditRule<EventOf<"folderCreated">> = ({ entryId, parentId: folderId, name }) => ({
  action: "folder.created",
  entryId,
  place: { folderId, name },
});

/** The line for a new file, a new version or a copy. */
export const auditNewVersion: AuditRule<EventOf<"versionCommitted">> = (event, tables) => {
  const { entryId, versionId, sizeBytes, restoredVersionId, sourceEntryId, sourceVersionId } = event;
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined || sourceEntryId === undefined) {
    const action = entry?.versionId === 0 ? "file.created" : "file.updated";
    return { action, entryId, versionId, details: { sizeBytes, restoredVersionId } };
  }
  const to = { folderId: entry.parentId, name: entry.name };
  const details = { sizeBytes, toEntryId: entryId, toVersionId: versionId };
  return { action: "file.copied", entryId: sourceEntryId, versionId: sourceVersionId, to, details };
};

/** Returns the rule for an event that gives an entry a new place. */
export function auditMove(
  action: AuditAction,
): AuditRule<Pick<EventOf<"entryMoved">, "entryId" | "targetParentId" | "targetName">> {
  return ({ entryId, targetParentId: folderId, targetName: name }) => ({ action, entryId, to: { folderId, name } });
}

/** A permanent deletion passes through the trash, but gets only the line of the event that follows. */
export const auditTrashing: AuditRule<EventOf<"entryTrashed">> = (event, _tables, { events = [] }) => {
  const { entryId } = event;
  const next = events[events.indexOf(event) + 1];
  return next?.kind === "entryPurged" && next.entryId === entryId ? undefined : { action: "item.trashed", entryId };
};

/** The contents of a deleted folder or of an emptied trash get no lines of their own. */
export const auditPurge: AuditRule<EventOf<"entryPurged">> = ({ entryId, ownerId }) =>
  ownerId === 0 ? undefined : { action: "item.deleted", entryId };
