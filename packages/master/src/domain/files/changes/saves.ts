/**
 * Programs save in steps: they delete the file or rename it to a backup, and then store another under its name. To the
 * user it is the same file, so it keeps its id, and with that its versions, shares, links and stars (ADR 57).
 */
import { must, ok, type AccountPrincipal } from "@holdfast/base";
import type { DecideResult } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkEntryLimit } from "../tree/account-limits.ts";
import { isVersioningEnabled } from "../tree/bucket-versioning.ts";
import { childNamed, holdsAnything } from "../tree/children.ts";
import { entryKind, type EntryRecord } from "../tree/entry-record.ts";
import { locate, trashing, type LocatedEntry } from "../tree/locate.ts";
import { withWriterIn } from "../tree/version-retention.ts";
import { modificationTimeOf, nextFileIds, readVersion } from "../tree/versions.ts";
import { purgeEvents, versionPurged } from "./purge.ts";
import { fitsQuota } from "./quota.ts";
import { isRecent, isSaving, isTransientName, mayDrop, type MayBeSaving } from "./transient-entries.ts";
import { formerFile, savePauseMsMax } from "./vacated-names.ts";
import { contentOf } from "./version-content.ts";

/** Who takes a step, and when. */
interface Step extends MayBeSaving {
  readonly writer: AccountPrincipal;
  readonly atMs: number;
}

/** Where a file is stored. */
interface Place {
  readonly parent: LocatedEntry;
  readonly name: string;
}

/** The events that remove an entry: into the trash, or permanently if it is transient and nothing else goes with it. */
export function removalOf(tables: TableReader, found: LocatedEntry, step: Step): readonly DomainEvent[] {
  const { entryId, entry } = found;
  const isDropped = entry.isTransient === true && isSaving(step) && isDispensable(tables, found, step);
  return isDropped ? purgeEvents(tables, entryId, entry) : [trashing(found, step.writer.userId)];
}

function isDispensable(tables: TableReader, { entry, ownerId }: LocatedEntry, step: Step): boolean {
  if (!hasNoHistory(entry)) return false;
  if (entry.kind === entryKind.folder) return !holdsAnything(entry);
  return mayDrop(must(readVersion(tables, entry.versionId), "a file has a version"), withWriterIn(ownerId, step));
}

function hasNoHistory({ versionCount, shareCount, linkCount }: EntryRecord): boolean {
  return versionCount <= 1 && shareCount === undefined && linkCount === undefined;
}

/** The event that follows when a file has left its name, and may be about to be saved anew. */
export function vacating({ entryId, entry }: LocatedEntry, step: Step): readonly DomainEvent[] {
  const { clientId = 0, writer } = step;
  if (entry.kind !== entryKind.file || entry.isTransient === true || !isSaving(step)) return [];
  return [
    { kind: "nameVacated", userId: writer.userId, clientId, entryId, parentId: entry.parentId, name: entry.name },
  ];
}

/** Whether a move is how programs put a document aside before they save it. */
export function isBackupMove(entry: EntryRecord, { parent, name }: Place): boolean {
  const isDocument = entry.kind === entryKind.file && entry.isTransient !== true;
  return isDocument && entry.parentId === parent.entryId && (name === `${entry.name}.bak` || isTransientName(name));
}

/** Whether a moved or copied file only carries the content of a save, and so has no identity of its own. */
function isFreshlyWritten(entry: EntryRecord, atMs: number): boolean {
  const isFresh = entry.isTransient === true || atMs - entry.createdAtMs <= savePauseMsMax;
  return entry.kind === entryKind.file && isFresh && hasNoHistory(entry);
}

/** The file that new content under a free name continues, if any. `sourceId`: the file that the content comes from. */
export function continuedFile(
  tables: TableReader,
  { parent, name, sourceId }: Place & { readonly sourceId?: number | undefined },
  step: Step,
): LocatedEntry | undefined {
  if (!isSaving(step)) return undefined;
  const { writer, clientId, atMs } = step;
  const former = formerFile(tables, { parent, name, userId: writer.userId, clientId, atMs });
  if (former === undefined || childNamed(tables, parent.entryId, name) !== undefined) return undefined;
  if (sourceId === undefined) return former;
  const source = sourceId === former.entryId ? undefined : locate(tables, sourceId);
  return source !== undefined && isFreshlyWritten(source.entry, atMs) ? former : undefined;
}

/**
 * Puts a file back under its former name, and decides the save as if it had never left. Undefined if there is no room for
 * that, so that the content can still be stored as a new file.
 */
export function decideContinuing(
  tables: TableReader,
  { former, ...place }: Place & { readonly former: LocatedEntry },
  context: MayDraft & Pick<Step, "writer">,
  decideReplacing: (tables: TableReader) => DecideResult,
): DecideResult | undefined {
  const { entryId } = former;
  const wayBack = former.isInTrash ? outOfTrash(former, place) : outOfBackup(tables, former, place, context.writer);
  if (wayBack === undefined) return undefined;
  const draft = createDraft(tables, context);
  draft.add(wayBack);
  // To the client it is a new file, which has no dead properties.
  if (former.entry.hasProperties === true && former.isInTrash)
    draft.add([{ kind: "attributesSet", entryId, propertiesSourceId: 0, propertyChanges: [] }]);
  const saved = decideReplacing(draft.tables);
  if (!saved.ok) return undefined;
  const { isReplaced: _isReplaced, ...outcome } = saved.value.outcome;
  return outcome.comparison === undefined ? ok({ events: [...draft.events, ...saved.value.events], outcome }) : saved;
}

function outOfTrash({ entryId }: LocatedEntry, { parent, name }: Place): readonly DomainEvent[] {
  return [{ kind: "entryRestored", entryId, targetParentId: parent.entryId, targetName: name }];
}

/** A copy takes the backup's name, because the program may keep its backup or go back to it. */
function outOfBackup(
  tables: TableReader,
  former: LocatedEntry,
  { name }: Place,
  { userId: authorId, appPasswordId }: AccountPrincipal,
): readonly DomainEvent[] | undefined {
  const { entryId, entry, ownerId } = former;
  if (!fitsQuota(tables, ownerId, entry.sizeBytes) || checkEntryLimit(tables, ownerId, 1) !== undefined)
    return undefined;
  const { parentId } = entry;
  const version = must(readVersion(tables, entry.versionId), "a file has a version");
  const isTransient = isTransientName(entry.name) || undefined;
  const copy = nextFileIds(tables);
  const names = { sourceName: entry.name, targetName: name };
  const content = { ...contentOf(version), modifiedAtMs: modificationTimeOf(version) };
  return [
    { kind: "entryMoved", entryId, sourceParentId: parentId, targetParentId: parentId, ...names, isQuiet: true },
    { kind: "fileCreated", entryId: copy.entryId, parentId, name: entry.name, ownerId, isTransient },
    { kind: "versionCommitted", ...copy, ...content, authorId, appPasswordId, skipsRecent: true },
  ];
}

/**
 * Deletes the version that a save replaces, if nobody would miss it: that of a transient file, or the empty one with which
 * the same writer has just begun the file. `writer`: as `withWriterIn` gives them.
 */
export function dropReplaced(tables: TableReader, entry: EntryRecord, step: Step): readonly DomainEvent[] {
  if ((entry.sizeBytes > 0 && entry.isTransient !== true) || !isSaving(step)) return [];
  if (entry.isTransient !== true && isVersioningEnabled(tables, entry.parentId)) return [];
  const { versionId } = entry;
  const version = { ...must(readVersion(tables, versionId), "a file has a version"), versionId };
  const isPlaceholder = version.authorId === step.writer.userId && isRecent(version, step.atMs);
  return (entry.isTransient === true || isPlaceholder) && mayDrop(version, step) ? [versionPurged(version)] : [];
}
