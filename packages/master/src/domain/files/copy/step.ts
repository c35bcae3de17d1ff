import { asAccount, featureLevels, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { decideContent, type Content, type ContentContext, type SaveContext } from "../changes/commit.ts";
import { chooseName, decideCreateFolder } from "../changes/new-entries.ts";
import type { CopyCursor, RunningCopy } from "../changes/running-copies.ts";
import { withAttributesOf } from "../changes/set-attributes.ts";
import { contentOf } from "../changes/version-content.ts";
import { skippingRecent } from "../recent/feature.ts";
import { findFor } from "../tree/access.ts";
import { childrenSet, entryKind, entryTable } from "../tree/entries.ts";
import type { EntryRecord } from "../tree/entry-record.ts";
import { etagVersionOf } from "../tree/etags.ts";
import { locateFolder, trashing } from "../tree/locate.ts";
import { hasLocksWithin } from "../tree/locks.ts";
import type { NumberedEntry } from "../tree/lookup.ts";
import { modificationTimeOf, readVersion } from "../tree/versions.ts";

/** Entries that one step looks at. Each may bring 32 KiB of content into the log entry. */
export const stepEntriesMax = 100;
/** A step ends with the entry that takes it beyond this number of changed rows. */
const stepRowsMax = 800;

/** Copies a file, or a folder without its children, by the same rules as if it were uploaded. `context`: see `decideContent`. */
export function decideCopyOne(
  tables: TableReader,
  source: NumberedEntry,
  target: Pick<Content, "parent" | "name" | "conflict" | "ifVersionId" | "clientId">,
  context: ContentContext | Pick<SaveContext, "writer">,
): DecideResult {
  if (source.kind === entryKind.file) {
    const version = must(readVersion(tables, source.versionId), "a file has a version");
    const content = { ...contentOf(version), modifiedAtMs: modificationTimeOf(version), sourceId: source.entryId };
    return withAttributesOf(tables, decideContent(tables, { ...target, ...content }, context), source);
  }
  const name = chooseName(tables, { ...target, parentId: target.parent.entryId, isFolder: true });
  if (!name.ok) return name;
  const folder = { name: name.value, keepExisting: false, modifiedAtMs: source.modifiedAtMs };
  return withAttributesOf(tables, decideCreateFolder(tables, target.parent, folder), source);
}

/**
 * Gives the new file that a move has copied the ETag of its original. A sync client expects a moved file to keep its ETag.
 * Otherwise it downloads the file again, and turns changes that it has not uploaded yet into a conflicted copy.
 */
export function keepingEtag(tables: TableReader, copied: Decision, original: EntryRecord): Decision {
  if (copied.outcome.isReplaced === true || !hasLevel(tables, featureLevels.isolation)) return copied;
  const etagVersionId = etagVersionOf(original);
  const events = copied.events.map((event) =>
    event.kind === "versionCommitted" ? { ...event, etagVersionId } : event,
  );
  return { ...copied, events };
}

/** The cursor before the first child. */
export function firstCursor(sourceId: number, targetId: number): CopyCursor {
  return { sourceId, targetId, afterKey: new Uint8Array(0) };
}

/** Whether an entry is older than a copy. Newer ones are left out, so every copy ends, even if it is moved into its source. */
export function predates(entryId: number, copy: RunningCopy): boolean {
  return entryId < copy.entryId;
}

/** Whether a folder of a copy is still there for whoever began it. */
export function mayFill(tables: TableReader, { userId }: RunningCopy, folderId: number): boolean {
  return findFor(tables, { userId, folderId: 0 }, "add", folderId)?.isInTrash === false;
}

/** Adds the next entries of a copy to the draft, depth first, and then how far it is. Returns the refusal that stops it. */
export function copyStep(draft: Draft, copy: RunningCopy): Refusal | undefined {
  const { tables } = draft;
  const { entryId, userId, trashesSource } = copy;
  // What was deleted from the copy meanwhile is not filled any further.
  const cursors = copy.cursors.filter(({ targetId }) => mayFill(tables, copy, targetId));
  for (let count = 0; count < stepEntriesMax && draft.rowCount() < stepRowsMax; count++) {
    const cursor = cursors.pop();
    if (cursor === undefined) break;
    const [afterKey] = orderedPageAfter(tables, childrenSet(cursor.sourceId), { key: cursor.afterKey, limit: 1 });
    if (afterKey === undefined) continue;
    cursors.push({ ...cursor, afterKey });
    const childId = idAtEnd(afterKey);
    if (!predates(childId, copy)) continue;
    const child = must(tables.get(entryTable, [childId]), "what lies in a folder is there");
    const target = {
      parent: locateFolder(tables, cursor.targetId),
      name: child.name,
      conflict: ConflictPolicy.KEEP_BOTH,
    };
    const copied = decideCopyOne(tables, { ...child, entryId: childId }, target, { writer: asAccount(userId) });
    if (!copied.ok) return copied.error;
    const { events } = trashesSource === true ? keepingEtag(tables, copied.value, child) : copied.value;
    draft.add(skippingRecent(events));
    if (child.childCount > 0)
      cursors.push(firstCursor(childId, must(copied.value.outcome.entryId, "a copy has an id")));
  }
  draft.add(
    cursors.length > 0 ? [{ kind: "copyAdvanced", entryId, userId, cursors, trashesSource }] : ending(tables, copy),
  );
  return undefined;
}

/** The folder that a copy reads. */
export function sourceIdOf({ cursors }: RunningCopy): number {
  return must(cursors[0], "a running copy has a cursor").sourceId;
}

/** A move puts the original into the trash, unless that has something now which the copy may lack. */
function ending(tables: TableReader, copy: RunningCopy): readonly DomainEvent[] {
  const { entryId, userId, trashesSource, startIndex = Infinity } = copy;
  const ended = (failure: string) => ({ kind: "copyEnded", entryId, failure }) as const;
  if (trashesSource !== true) return [ended("")];
  const source = findFor(tables, { userId, folderId: 0 }, "change", sourceIdOf(copy));
  if (source?.isInTrash !== false) return [ended("you may no longer delete the original")];
  if ((source.entry.treeRevision ?? 0) > startIndex)
    return [ended("the original got new content while it was being moved")];
  // The command that began the move has ended the locks that there were.
  if (startIndex !== Infinity && hasLocksWithin(tables, source.entryId))
    return [ended("something in the original was locked while it was being moved")];
  return [ended(""), trashing(source, userId)];
}
