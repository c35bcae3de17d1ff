import { roles } from "@holdfast/base";
import type { DomainEvent, EventKind } from "../../kernel/events.ts";
import type { TableReader } from "../../store/tables.ts";
import { locate } from "../entries/locate.ts";

const accessEvents: ReadonlySet<EventKind> = new Set([
  "shareRemoved",
  "groupMembersChanged",
  "groupRemoved",
  "managerAppointed",
  "teamFolderRemoved",
  "userChanged",
  "userDisabled",
  "userReplaced",
  "userRemoved",
  "appPasswordEnded",
  "entryTransferred",
  "entryRestored",
  "rowsRestored",
  // Earlier releases did not stop links.
  "featureLevelRaised",
]);

/** Whether an event that is about to be applied may change who can share something, or edit it as a sponsor. */
export function changesAccess(tables: TableReader, event: DomainEvent): boolean {
  if (event.kind === "shareSet") return event.role === roles.manager || event.role < event.formerRole;
  if (event.kind !== "entryMoved") return accessEvents.has(event.kind);
  if (event.sourceParentId === event.targetParentId) return false;
  const sharedAbove = (folderId: number) => locate(tables, folderId)?.sharedIds.join();
  return sharedAbove(event.sourceParentId) !== sharedAbove(event.targetParentId);
}
