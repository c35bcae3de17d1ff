/** Which events are activity, and whose. */
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { folderCopyTable } from "../copy/state.ts";
import { locate, type LocatedEntry } from "../entries/locate.ts";
import { wayBack } from "../entries/lookup.ts";
import { entryKind, entryTable } from "../entries/state.ts";
import { isLocking } from "../versioning/protection.ts";
import { haveSameDefault, versioningTable } from "../versioning/state.ts";
import { clusterActorId, visitorActorId, type ActivityItem, type ActivityKind } from "./state.ts";

/** The kinds that programs cause when they save. */
const ofContent: ReadonlySet<ActivityKind> = new Set(["added", "saved", "renamed", "moved", "trashed", "purged"]);

/** One thing that was done to an entry. */
export interface Action extends Partial<Pick<ActivityItem, "formerName" | "granteeId" | "role">> {
  readonly kind: ActivityKind;
  readonly ownerId: number;
  readonly entryId: number;
  readonly name: string;
  readonly isFolder: boolean;
  /** Where it happened; undefined for a root folder. */
  readonly folder: LocatedEntry | undefined;
  readonly source?: LocatedEntry | undefined;
  /** The entry has shares of its own, or gets one. */
  readonly isShared: boolean;
  readonly sender?: string | undefined;
}

/** The actions of an event, as the tables stand before it. A transfer is one for each of the two owners. */
export function actionsOf(tables: TableReader, event: DomainEvent): readonly Action[] {
  if (event.kind !== "entryTransferred") {
    const action = actionOf(tables, event);
    const locking = lockActionsOf(tables, event);
    return action === undefined || isUnnoticed(tables, event, action) ? locking : [action, ...locking];
  }
  const { entryId, ownerId, targetParentId, targetName } = event;
  const found = locate(tables, entryId);
  if (found === undefined) return [];
  if (event.isMove === true) {
    const places = { source: locate(tables, event.sourceParentId), folder: locate(tables, targetParentId) };
    const moved = { ...actionOn(tables, "moved", found), ...places, name: targetName, formerName: found.entry.name };
    return [
      { ...moved, granteeId: ownerId },
      { ...moved, ownerId, granteeId: found.ownerId },
    ];
  }
  const left = { ...actionOn(tables, "handedOver", found), granteeId: ownerId };
  return [left, { ...left, ownerId, name: targetName, folder: locate(tables, targetParentId) }];
}

/** What an event does with Object Lock. Earlier releases did not record this. */
function lockActionsOf(tables: TableReader, event: DomainEvent): readonly Action[] {
  const on = (entryId: number, kind: ActivityKind) => {
    const found = hasLevel(tables, featureLevels.isolation) ? locate(tables, entryId) : undefined;
    return found === undefined ? [] : [actionOn(tables, kind, found)];
  };
  if (event.kind === "versioningSet" && event.hasObjectLock === true) {
    const before = tables.get(versioningTable, [event.entryId]) ?? {};
    const changed = event.defaultMode === undefined ? "defaultRetentionRemoved" : "defaultRetentionSet";
    return [
      ...(before.hasObjectLock === true ? [] : on(event.entryId, "objectLockEnabled")),
      ...(haveSameDefault(before, event) ? [] : on(event.entryId, changed)),
    ];
  }
  return isLocking(tables, event) ? on(event.entryId, "versionsLocked") : [];
}

/** Whether it is only a program's own business: a step of a save, or work on a transient entry or in one. */
function isUnnoticed(tables: TableReader, event: DomainEvent, { kind, entryId, folder }: Action): boolean {
  if (!ofContent.has(kind)) return false;
  if (folder?.entry.isTransient === true) return true;
  if (event.kind === "fileCreated" || event.kind === "folderCreated") return event.isTransient === true;
  if (event.kind === "entryMoved") return event.isQuiet === true;
  return tables.get(entryTable, [entryId])?.isTransient === true;
}

function actionOf(tables: TableReader, event: DomainEvent): Action | undefined {
  const on = (kind: ActivityKind, entryId: number, fields: Partial<Action> = {}) => {
    const found = locate(tables, entryId);
    return found && { ...actionOn(tables, kind, found), ...fields };
  };
  // The innermost folder of a long path stands for all of them.
  if (event.kind === "folderCreated" && event.countedFolders === 0) return undefined;
  if (event.kind === "fileCreated" || event.kind === "folderCreated") {
    const { kind, entryId, name, parentId } = event;
    const folder = locate(tables, parentId);
    const isFolder = kind === "folderCreated";
    return folder && { kind: "added", ownerId: folder.ownerId, entryId, name, isFolder, folder, isShared: false };
  }
  if (event.kind === "versionCommitted")
    return tables.get(entryTable, [event.entryId])?.versionCount === 0 ? undefined : on("saved", event.entryId);
  if (event.kind === "entryMoved") {
    const { entryId, sourceParentId, targetParentId, sourceName: formerName, targetName: name } = event;
    const wasUnnoticed = [entryId, sourceParentId].some((id) => tables.get(entryTable, [id])?.isTransient === true);
    if (wasUnnoticed) return on("added", entryId, { name, folder: locate(tables, targetParentId) });
    if (sourceParentId === targetParentId) return on("renamed", entryId, { name, formerName });
    const [source, folder] = [locate(tables, sourceParentId), locate(tables, targetParentId)];
    return on("moved", entryId, { name, formerName, source, folder });
  }
  if (event.kind === "entryTrashed")
    return locate(tables, event.sourceParentId)?.isInTrash === false ? on("trashed", event.entryId) : undefined;
  if (event.kind === "entryRestored")
    return on("restored", event.entryId, { name: event.targetName, folder: locate(tables, event.targetParentId) });
  if (event.kind === "fileHidden")
    return on("hidden", event.entryId, { folder: lastingFolder(tables, event.sourceParentId, event.bucketId) });
  if (event.kind === "fileRevealed") return revealing(tables, event);
  // Without an owner it is a step below what was deleted before.
  if (event.kind === "entryPurged") return event.ownerId === 0 ? undefined : on("purged", event.entryId);
  if (event.kind === "trashEmptied") {
    const rootId = tables.get(usersTable, [event.ownerId])?.rootEntryId ?? 0;
    return on("trashEmptied", rootId);
  }
  if (event.kind === "shareSet")
    return on("shared", event.entryId, { granteeId: event.granteeId, role: event.role, isShared: true });
  if (event.kind === "shareRemoved" && event.userId !== 0)
    return on("unshared", event.entryId, { granteeId: event.granteeId });
  if (event.kind === "linkUploaded") return on("added", event.entryId, { sender: event.senderName });
  if (event.kind === "locksEnded" && event.brokenHolderId !== undefined)
    return on("lockBroken", event.entryId, { granteeId: event.brokenHolderId });
  if (event.kind === "linkCreated") return on("linkCreated", event.entryId);
  if (event.kind === "linkUpdated") return on("linkChanged", event.entryId);
  if (event.kind === "linkStopped" || event.kind === "linkTakenOver") return on(event.kind, event.entryId);
  if (event.kind === "linkRemoved" && event.userId !== 0) return on("linkEnded", event.entryId);
  return undefined;
}

/** Implied folders go with their last object, and their activity with them. So it is told for the first one above. */
function lastingFolder(tables: TableReader, folderId: number, bucketId: number): LocatedEntry | undefined {
  for (let id = folderId; ;) {
    const folder = tables.get(entryTable, [id]);
    if (folder?.isImplied !== true || folder.childCount !== 1 || id === bucketId) return locate(tables, id);
    id = folder.parentId;
  }
}

function revealing(tables: TableReader, { entryId, targetParentId }: EventOf<"fileRevealed">): Action | undefined {
  const [entry, folder] = [tables.get(entryTable, [entryId]), locate(tables, targetParentId)];
  return entry && folder && { ...actionOn(tables, "restored", { ...folder, entryId, entry }), folder };
}

function actionOn(tables: TableReader, kind: ActivityKind, { entryId, entry, ownerId }: LocatedEntry): Action {
  const folderId = entry.trashedAtMs > 0 ? wayBack(tables, entry).folderId : entry.parentId;
  return {
    kind,
    ownerId,
    entryId,
    name: entry.name,
    isFolder: entry.kind === entryKind.folder,
    folder: locate(tables, folderId),
    isShared: entry.shareCount !== undefined,
  };
}

/** The account that is the actor of a batch, if one is. */
export function userIdOf(actor: string): number | undefined {
  return Number(/^user:(\d{1,15})$/.exec(actor)?.[1]) || undefined;
}

/**
 * Who did it; undefined if that is unknown. All commands of a batch have one actor (`requestsOfGroup`). The leader goes on
 * with the copy of a folder for whoever began it.
 */
export function actorIdOf(tables: TableReader, actor: string, event: DomainEvent, action: Action): number | undefined {
  // A stop can be part of any command that changes access.
  if (event.kind === "linkStopped") return clusterActorId;
  if (actor.startsWith("user:")) return userIdOf(actor);
  // It follows the events that make the entry, and has the sender's name.
  if (actor.startsWith("link:")) return event.kind === "linkUploaded" ? visitorActorId : undefined;
  if (actor !== "controller:folder-copy") return actor.startsWith("controller:") ? clusterActorId : undefined;
  if (event.kind === "entryTrashed") return event.guestId ?? action.ownerId;
  for (const folderId of action.folder === undefined ? [] : [action.folder.entryId, ...action.folder.ancestorIds]) {
    const userId = tables.get(folderCopyTable, [folderId])?.userId ?? 0;
    if (userId !== 0) return userId;
  }
  return undefined;
}
