/**
 * Keeps everything but the log's job and its retention from changing the files of the audit log. The rule examines
 * events, so it applies to every command of every protocol. It also applies while the log is off.
 */
import { auditFilePattern, featureLevels, phrase, taskActors, type Principal } from "@holdfast/base";
import { auditSettingsTable } from "../../kernel/audit.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { listOf, record, uint } from "../../store/value-codec.ts";
import { entryKind, entryTable } from "../../tree/entries/entries.ts";
import { locate } from "../../tree/places/locate.ts";
import { folderSumsTable } from "../../tree/usage/usage.ts";

/** Only the newest of the folders that the log has left stay protected, because each one makes deletions cost more. */
const formerFoldersMax = 16;

/** The folders that held the log before the present one, oldest first. The table has at most one row. */
const formerFoldersTable = defineTable({
  name: "auditFormerFolders",
  tag: 0xc4,
  keyParts: [],
  value: record<{ readonly folderIds: readonly number[] }>({ folderIds: listOf(uint) }),
});

/** Returns the ids of the folders that hold files of the log. The present folder counts even if it is still empty. */
export function auditFolderIds(tables: TableReader): readonly number[] {
  const settings = tables.get(auditSettingsTable, []);
  if (settings === undefined) return [];
  const { folderId, isOn } = settings;
  return [...(tables.get(formerFoldersTable, [])?.folderIds ?? []), folderId].filter(
    (id) => (isOn && id === folderId) || (tables.get(folderSumsTable, [id])?.fileCount ?? 0) > 0,
  );
}

/** Keeps the present folder protected when the log moves to another one. Call it before the settings change. */
export function noteFormerFolders(tables: Tables, nextFolderId: number): void {
  if (!hasLevel(tables, featureLevels.third)) return;
  const folderIds = auditFolderIds(tables).filter((id) => id !== nextFolderId);
  tables.set(formerFoldersTable, [], { folderIds: folderIds.slice(-formerFoldersMax) });
}

/** Returns a refusal if these events would add to the audit log, change it, or take it from its place. */
export function checkAuditLog(
  tables: TableReader,
  events: readonly DomainEvent[],
  { principal, actor }: { readonly principal: Principal; readonly actor?: string | undefined },
): Refused | undefined {
  const logIds = actor === taskActors.auditLog ? [] : auditFolderIds(tables);
  if (logIds.length === 0) return undefined;
  const lineageOf = (entryId: number): readonly number[] => {
    const found = entryId === 0 ? undefined : locate(tables, entryId);
    return found?.isInTrash === false ? [entryId, ...found.ancestorIds] : [];
  };
  const isInLog = (entryId = 0) => lineageOf(entryId).some((id) => logIds.includes(id));
  const account = principal.kind === "account" ? principal : undefined;
  // The retention is a lifecycle rule of the log's own folder.
  const isRetention = account?.isAutomatic === true && isInLog(account.folderId);
  const maySetRetention =
    account !== undefined &&
    personOf(tables, account.userId)?.isAdmin === true &&
    (account.deviceId === undefined || account.mayLockObjects === true);
  for (const event of isRetention ? [] : events) {
    const { changedId, leavingId } = effectOf(tables, event);
    if (isInLog(changedId) || (isInLog(leavingId) && !isOtherFile(tables, leavingId))) return logIsReadOnly;
    if (leavingId !== undefined && logIds.some((id) => lineageOf(id).includes(leavingId)))
      return refuse("denied", phrase("This folder contains the audit log, so it can't be moved, renamed or deleted."));
    if (event.kind === "lifecycleSet" && !maySetRetention && isInLog(event.entryId)) return retentionIsReserved;
  }
  return undefined;
}

/** Version 0.3.0 let people keep their own files next to those of the log. They can still take these out. */
function isOtherFile(tables: TableReader, entryId = 0): boolean {
  const entry = tables.get(entryTable, [entryId]);
  return entry?.kind === entryKind.file && !auditFilePattern.test(entry.name);
}

const logIsReadOnly = refuse(
  "denied",
  phrase("This is part of the audit log, which only Holdfast can change. You can read and copy its files."),
);
const retentionIsReserved = refuse(
  "denied",
  "Only an administrator can change how long the audit log is kept, and an S3 key needs the Object Lock permission to do so.",
);

/** Returns the entry whose content or children an event changes, and the entry that it takes from its place. */
function effectOf(
  tables: TableReader,
  event: DomainEvent,
): { readonly changedId?: number | undefined; readonly leavingId?: number | undefined } {
  switch (event.kind) {
    case "folderCreated":
    case "fileCreated":
    case "uploadStarted":
      return { changedId: event.parentId };
    case "versionCommitted":
    case "versionResaved":
    case "attributesSet":
    case "objectMetadataSet":
      return { changedId: event.entryId };
    // Older versions also give way to uploads elsewhere, and the job never creates any.
    case "versionPurged":
      return tables.get(entryTable, [event.entryId])?.versionId === event.versionId ? { changedId: event.entryId } : {};
    case "entryRestored":
    case "fileRevealed":
      return { changedId: event.targetParentId };
    case "entryMoved":
    case "entryTransferred":
      return { changedId: event.targetParentId, leavingId: event.entryId };
    // A permanent deletion passes through the trash too.
    case "entryTrashed":
    case "fileHidden":
      return { leavingId: event.entryId };
    // A move that works by copying trashes its source only at the end.
    case "copyAdvanced":
      return event.trashesSource === true ? { leavingId: event.cursors[0]?.sourceId } : {};
    default:
      return {};
  }
}
