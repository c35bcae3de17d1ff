import { asAccount, must, type Principal } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { asRestrictedFolder, checkRestrictedTarget } from "../../changes/checks/restricted-target.ts";
import { contentOf } from "../../changes/content/version-content.ts";
import { chooseName, decideCreateFolder } from "../../changes/entries/new-entries.ts";
import type { CopyCursor, RunningCopy } from "../../changes/entries/running-copies.ts";
import { withAttributesOf } from "../../changes/entries/set-attributes.ts";
import { decideFileOfFolderCopy, type Content } from "../../changes/saving/commit.ts";
import { withCopySource } from "../../changes/saving/copy-source.ts";
import { asViewer } from "../../changes/sharing/link-access.ts";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { anyEntry, findFor } from "../../tree/access/access.ts";
import { hasLocksWithin } from "../../tree/access/locks.ts";
import { childrenSet, entryKind, entryTable } from "../../tree/entries/entries.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import { etagVersionOf } from "../../tree/entries/etags.ts";
import { locateFolder, type LocatedEntry } from "../../tree/places/locate.ts";
import type { NumberedEntry } from "../../tree/places/lookup.ts";
import { currentVersionOf, modificationTimeOf } from "../../tree/versions/versions.ts";
import { skippingRecent } from "../recent/list.ts";
import { copyEnded } from "./failures.ts";
import { trashingOriginal } from "./lost-history.ts";

/** The most entries that one step examines. Each copied file can add up to 32 KiB of inline content to the Raft log. */
export const stepEntriesMax = 100;
/** A step ends as soon as it has changed this many rows. */
const stepRowsMax = 800;

/**
 * Copies a file by calling `storeFile`, or copies a folder without its children. The same rules apply as for an upload.
 * A link's visitor does not get the dead properties and the S3 metadata, because a link does not show them.
 */
export function decideCopyOne(
  tables: TableReader,
  original: NumberedEntry,
  {
    visitor,
    ...target
  }: Pick<Content, "parent" | "name" | "conflict" | "ifVersionId" | "clientId"> & Pick<RunningCopy, "visitor">,
  storeFile: (file: Content) => DecideResult,
): DecideResult {
  const source = visitor === undefined ? original : { ...original, hasProperties: undefined };
  if (source.kind === entryKind.file) {
    const stored = currentVersionOf(tables, source);
    const version = visitor === undefined ? stored : { ...stored, objectMetadata: undefined };
    const content = { ...contentOf(version), modifiedAtMs: modificationTimeOf(version), sourceId: source.entryId };
    return withAttributesOf(tables, withCopySource(tables, storeFile({ ...target, ...content }), source), source);
  }
  const name = chooseName(tables, { ...target, parentId: target.parent.entryId, isFolder: true });
  if (!name.ok) return name;
  const folder = { name: name.value, keepExisting: false, modifiedAtMs: source.modifiedAtMs };
  const created = withAttributesOf(tables, decideCreateFolder(tables, target.parent, folder), source);
  return source.isRestricted === true ? asRestrictedFolder(tables, created, target.parent) : created;
}

/**
 * Gives the copy the original's ETag when a file is moved by copying. Sync clients expect a moved file to keep its
 * ETag. If the ETag changed, they would download the file again and turn any local changes that they had not yet
 * uploaded into a conflicted copy.
 */
export function keepingEtag(copied: Decision, original: EntryRecord): Decision {
  if (copied.outcome.isReplaced === true) return copied;
  const etagVersionId = etagVersionOf(original);
  const events = copied.events.map((event) =>
    event.kind === "versionCommitted" ? { ...event, etagVersionId } : event,
  );
  return { ...copied, events };
}

/** Returns a cursor that points before the first child of the source folder. */
export function firstCursor(sourceId: number, targetId: number): CopyCursor {
  return { sourceId, targetId, afterKey: new Uint8Array(0) };
}

/**
 * Returns whether an entry already existed when a folder copy started. Newer entries are not copied, which ensures that
 * the copy finishes even if its target is moved into its own source.
 */
export function predates(entryId: number, copy: RunningCopy): boolean {
  return entryId < copy.entryId;
}

/** Returns the principal with whose rights a copy reads its original. */
function readerOf(tables: TableReader, { userId, visitor }: RunningCopy): Principal {
  return visitor === undefined ? asAccount(userId) : asViewer(tables, visitor);
}

/** Returns whether a copy may still read one of its original folders. */
export function mayRead(tables: TableReader, copy: RunningCopy, folderId: number): boolean {
  return anyEntry("read", folderId)(tables, readerOf(tables, copy)).ok;
}

/** Returns whether the user who started a copy may still add to one of its new folders. */
export function mayFill(tables: TableReader, { userId }: RunningCopy, folderId: number): boolean {
  return findFor(tables, asAccount(userId), "add", folderId)?.isInTrash === false;
}

/**
 * Adds the events that copy the next entries to the draft, in depth-first order. A final event records the progress or
 * ends the copy. Returns a refusal if the copy must stop.
 */
export function copyStep(draft: Draft, copy: RunningCopy): Refusal | undefined {
  const { tables } = draft;
  const { entryId, userId, deviceId, trashesSource, credentialSha256, visitor } = copy;
  // Nothing more is copied into a new folder that has been deleted, or from a folder that has been restricted.
  const cursors = copy.cursors.filter(
    ({ sourceId, targetId }) => mayFill(tables, copy, targetId) && mayRead(tables, copy, sourceId),
  );
  const storeFile = (file: Content) => decideFileOfFolderCopy(tables, file, asAccount(userId));
  for (let count = 0; count < stepEntriesMax && draft.rowCount() < stepRowsMax; count++) {
    if (count > 0 && tables.meter.isSliceFull()) break;
    const cursor = cursors.pop();
    if (cursor === undefined) break;
    const [afterKey] = orderedPageAfter(tables, childrenSet(cursor.sourceId), { key: cursor.afterKey, limit: 1 });
    if (afterKey === undefined) continue;
    cursors.push({ ...cursor, afterKey });
    const childId = idAtEnd(afterKey);
    if (!predates(childId, copy)) continue;
    const child = must(tables.get(entryTable, [childId]), "a folder's child exists");
    const target = {
      parent: locateFolder(tables, cursor.targetId),
      name: child.name,
      conflict: ConflictPolicy.KEEP_BOTH,
      visitor,
    };
    if (child.isRestricted === true && !mayCopyRestricted(tables, copy, childId, target.parent)) continue;
    const copied = decideCopyOne(tables, { ...child, entryId: childId }, target, storeFile);
    if (!copied.ok) return copied.error;
    const { events } = trashesSource === true ? keepingEtag(copied.value, child) : copied.value;
    draft.add(skippingRecent(events));
    if (child.childCount > 0)
      cursors.push(firstCursor(childId, must(copied.value.outcome.entryId, "a copy has an id")));
  }
  draft.add(
    cursors.length > 0
      ? [{ kind: "copyAdvanced", entryId, userId, deviceId, cursors, trashesSource, credentialSha256, visitor }]
      : ending(tables, copy),
  );
  return undefined;
}

function mayCopyRestricted(tables: TableReader, copy: RunningCopy, folderId: number, parent: LocatedEntry): boolean {
  return mayRead(tables, copy, folderId) && checkRestrictedTarget(tables, copy.userId, parent) === undefined;
}

/** Returns the id of the folder that is being copied. */
export function sourceIdOf({ cursors }: RunningCopy): number {
  return must(cursors[0], "a running copy has a cursor").sourceId;
}

/**
 * Returns the events that finish a copy. If the copy is part of a move, the original is also moved to the trash, unless
 * the original may contain changes that are missing from the copy.
 */
function ending(tables: TableReader, copy: RunningCopy): readonly DomainEvent[] {
  const { userId, trashesSource, startIndex } = copy;
  if (trashesSource !== true) return [copyEnded(copy)];
  const source = findFor(tables, asAccount(userId), "change", sourceIdOf(copy));
  if (source?.isInTrash !== false) return [copyEnded(copy, "sourceNotDeletable")];
  // If a move finishes in its first step, the source cannot have changed in the meantime and the command itself removes
  // any locks, so these checks are needed only in later steps.
  if (startIndex !== undefined) {
    if ((source.entry.treeRevision ?? 0) > startIndex) return [copyEnded(copy, "sourceEdited")];
    if (hasLocksWithin(tables, source.entryId)) return [copyEnded(copy, "sourceLocked")];
  }
  return [copyEnded(copy), ...trashingOriginal(tables, source, userId)];
}
