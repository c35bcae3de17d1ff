import { assert, checkName, crc32OfSmall, must, ok, type AccountPrincipal, type Result } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { trimGranted } from "../../cluster/chunks/decide-replicas.ts";
import { decideChunksWritten } from "../../cluster/chunks/decide.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { invalid } from "../../kernel/refusals.ts";
import { clusterTable, nextIds } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkEntryLimit, checkMetadataLimit } from "../tree/account-limits.ts";
import { isVersioningEnabled } from "../tree/bucket-versioning.ts";
import { childNamed } from "../tree/children.ts";
import { entryKind } from "../tree/entries.ts";
import type { EntryRecord } from "../tree/entry-record.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { nameTaken } from "../tree/lookup.ts";
import { chunkListBytes } from "../tree/metadata-bytes.ts";
import { pushedOut, recentVersionsMax, withWriterIn } from "../tree/version-retention.ts";
import { nextFileIds, olderBytesOf, readVersion, versionsOf } from "../tree/versions.ts";
import { checkContent } from "./check-content.ts";
import { checkClientChecksums, checksumOf } from "./checksums.ts";
import { checkDepth } from "./depth.ts";
import { decideRoom } from "./eviction.ts";
import { changedMeanwhile, chooseName } from "./new-entries.ts";
import { decidePacked } from "./packed-files.ts";
import { purgesOfOneBatch } from "./purge.ts";
import { fitsQuota, olderVersionBytes, quotaRefusal } from "./quota.ts";
import { compareContent, type IncomingContent } from "./same-content.ts";
import { continuedFile, decideContinuing, dropReplaced } from "./saves.ts";
import { withTimes } from "./set-attributes.ts";
import { checkStagingRoom } from "./staging.ts";
import { transience, type MayBeSaving } from "./transient-entries.ts";
import { contentOf } from "./version-content.ts";
import { checkVersionLimit } from "./version-limit.ts";

/** A whole file in one command. */
export function decideCommitFile(
  tables: TableReader,
  command: CommandOf<"commitFile">,
  parent: LocatedEntry,
  context: DecideContext & ContentContext,
): DecideResult {
  const problem = checkContent(tables, command, context);
  if (problem !== undefined) return problem;
  const { extent } = command;
  const written =
    extent === undefined
      ? decideChunksWritten(tables, command.chunks, context)
      : decidePacked(tables, command, context);
  if (!written.ok) return written;
  const committed = decideContent(
    tables,
    {
      ...command,
      parent,
      crc32:
        command.chunks.length === 0
          ? (command.inlineCrc32 ?? crc32OfSmall(command.inlineContent))
          : checksumOf(command.chunks),
      chunkIds: command.chunks.map((chunk) => chunk.chunkId),
      ...extent,
    },
    context,
  );
  if (!committed.ok) return committed;
  const { events, outcome } = committed.value;
  if (outcome.comparison !== undefined) return committed;
  if (outcome.isUnchanged !== true) return ok({ events: [...written.value, ...events], outcome });
  // Other files may still need a pack, so the gateway releases that.
  const unused = extent === undefined ? command.chunks : [];
  const released = unused.flatMap(({ chunkId }) => trimGranted(tables, { chunkId, reason: "grant-released" }, context));
  return ok({ events: [...events, ...released], outcome });
}

/** What is to become the content of a file; its chunks are durable already. */
export interface Content extends IncomingContent, MayBeSaving {
  /** The file belongs to the owner of this folder. */
  readonly parent: LocatedEntry;
  readonly name: string;
  readonly conflict: number;
  /** See `CommitFile`. */
  readonly ifVersionId?: number | undefined;
  /** As its owner says; 0 = not said. */
  readonly modifiedAtMs: number;
  readonly birthAtMs?: number | undefined;
  /** Leader time at which its upload began, if that was an earlier command. */
  readonly startedAtMs?: number;
  /** The file that it is copied or moved from. */
  readonly sourceId?: number;
  /** Set if it is the content of an older version of the file that it replaces. */
  readonly restoredVersionId?: number;
  /** The file that has the content is deleted in the same step, so it needs no room. */
  readonly isMoved?: boolean;
}

/** When and by whom something is stored. */
export interface SaveContext {
  readonly atMs: number;
  /** The limits of their app password decide which older versions may give way. */
  readonly writer: AccountPrincipal;
}

/** What `decideContent` needs to replace a file. */
export type ContentContext = SaveContext & MayDraft & Pick<DecideContext, "comparison" | "writeCopiesMin">;

/**
 * A new file, or a new version of the one that has the name. At a full quota older versions give way. If the outcome has
 * `isUnchanged` or `comparison`, no version takes the content's chunks. `context` has only the writer for the files of a folder
 * copy, which are all new, and to which no version gives way.
 */
export function decideContent(
  tables: TableReader,
  content: Content,
  asked: ContentContext | Pick<SaveContext, "writer">,
): Result<Decision, Refusal> {
  const context = withWriterIn(content.parent.ownerId, asked);
  const problem = checkName(content.name);
  if (problem !== undefined) return invalid(`The file can't be stored: ${problem}`);
  const { parent, name, ifVersionId, clientChecksums, birthAtMs } = content;
  const unmet =
    checkCondition(tables, { parentId: parent.entryId, name, ifVersionId }) ??
    checkClientChecksums(clientChecksums) ??
    checkStagingRoom(tables, content);
  if (unmet !== undefined) return unmet;
  const continued = "atMs" in context ? decideAsFormerFile(tables, content, context) : undefined;
  return withTimes(continued ?? decideStoring(tables, content, context), { birthAtMs });
}

/** The decision if the content continues a file that has just left its name; otherwise undefined. */
function decideAsFormerFile(tables: TableReader, content: Content, context: ContentContext): DecideResult | undefined {
  const { parent, name, clientId, startedAtMs: atMs = context.atMs } = content;
  const former = continuedFile(tables, content, { writer: context.writer, clientId, atMs });
  if (former === undefined) return undefined;
  return decideContinuing(tables, { former, parent, name }, context, (now) =>
    decideStoring(now, { ...content, conflict: ConflictPolicy.REPLACE }, context),
  );
}

function decideStoring(
  tables: TableReader,
  content: Content,
  context: ContentContext | Pick<SaveContext, "writer">,
): DecideResult {
  const { parent, sizeBytes, modifiedAtMs, conflict, ifVersionId, clientId } = content;
  const { entryId: parentId, ownerId } = parent;
  const file = { parentId, name: content.name, conflict, ifVersionId };
  const author = authorOf(context.writer);
  const version = { kind: "versionCommitted", modifiedAtMs, ...author, ...contentOf(content) } as const;
  const present = replacedBy(tables, file);
  if (present !== undefined) {
    assert("atMs" in context, "a folder copy replaces no file");
    const resaved = decideResave(tables, present.entry, content, context);
    if (resaved !== undefined) return ok(resaved);
    if (!mayReplace(file)) return nameTaken(file.name);
    const tooMany = checkVersionLimit(tables, present.entry);
    if (tooMany !== undefined) return tooMany;
    const { entryId } = present;
    const { restoredVersionId } = content;
    const [versionId = 0] = nextIds(tables, "version");
    const needsRoom = restoredVersionId === undefined && content.isMoved !== true;
    const save = { ownerId, entry: present.entry, sizeBytes, needsRoom };
    const purges = decideRoomForVersion(tables, save, context);
    if (!purges.ok) return purges;
    const restored = restoredVersionId === undefined ? {} : { restoredVersionId };
    const isPurged = purges.value.some((one) => one.kind === "versionPurged" && one.versionId === save.entry.versionId);
    const dropped = isPurged ? [] : dropReplaced(tables, save.entry, { ...context, clientId });
    return ok({
      // In this order, because the new version may share the chunks of one that is given up.
      events: [{ ...version, ...restored, entryId, versionId }, ...purges.value, ...dropped],
      outcome: { entryId, versionId, name: content.name, isReplaced: true },
    });
  }
  const tooDeep = checkDepth(parent, 0);
  if (tooDeep !== undefined) return tooDeep;
  const name = chooseName(tables, { ...file, isFolder: false });
  if (!name.ok) return name;
  const purges = decideRoomForFile(tables, ownerId, sizeBytes, context);
  if (!purges.ok) return purges;
  const { entryId, versionId } = nextFileIds(tables);
  return ok({
    events: [
      { kind: "fileCreated", entryId, parentId, name: name.value, ownerId, ...transience(content) },
      { ...version, entryId, versionId },
      ...purges.value,
    ],
    outcome: { entryId, versionId, name: name.value },
  });
}

/** The decision if the content is, or may be, that of the file's current version; undefined if it is new. */
function decideResave(
  tables: TableReader,
  entry: EntryRecord,
  incoming: Content,
  context: ContentContext,
): Decision | undefined {
  if (!mayBeResave(tables, entry, incoming.sizeBytes)) return undefined;
  const { versionId, name } = entry;
  const current = { ...must(readVersion(tables, versionId), "a file has a version"), versionId };
  const verdict = compareContent(tables, { incoming, current }, context);
  if (verdict === "different") return undefined;
  if (verdict !== "same") return { events: [], outcome: { comparison: verdict } };
  const { entryId } = current;
  const { modifiedAtMs, clientChecksums } = incoming;
  const resaved = { kind: "versionResaved", entryId, modifiedAtMs, clientChecksums } as const;
  const isTakenOver = current.appPasswordId !== undefined && context.writer.appPasswordId === undefined;
  return {
    // Also if the date stays: without an event no outcome is stored, and a late retry could undo a newer save.
    events: isTakenOver ? [{ ...resaved, isTakenOver }, ...pushedOutByTakeover(tables, entry)] : [resaved],
    outcome: { entryId, versionId, name, isUnchanged: true, isReplaced: true },
  };
}

/** A program must not remove what the owner has stored too. So its version becomes one of the owner's, and counts there. */
function pushedOutByTakeover(tables: TableReader, entry: EntryRecord): readonly DomainEvent[] {
  const versions = [...versionsOf(tables, entry)];
  const current = must(versions.pop(), "a file has a version");
  return purgesOfOneBatch(pushedOut([...versions, { ...current, appPasswordId: undefined }]));
}

function mayBeResave(tables: TableReader, entry: EntryRecord, sizeBytes: number): boolean {
  if (entry.sizeBytes !== sizeBytes) return false;
  // With versioning every write makes a version, and one that is listed never changes.
  return !isVersioningEnabled(tables, entry.parentId) && readVersion(tables, entry.versionId)?.listedAs === undefined;
}

/** The fields of a version that say who stored it. */
function authorOf({
  userId: authorId,
  appPasswordId,
}: AccountPrincipal): Pick<EventOf<"versionCommitted">, "authorId" | "appPasswordId"> {
  return appPasswordId === undefined ? { authorId } : { authorId, appPasswordId };
}

function decideRoomForFile(
  tables: TableReader,
  ownerId: number,
  moreBytes: number,
  context: SaveContext | Pick<SaveContext, "writer">,
): Result<readonly DomainEvent[], Refusal> {
  const tooMany = checkEntryLimit(tables, ownerId, 1);
  if (tooMany !== undefined) return tooMany;
  if (!("atMs" in context))
    return fitsQuota(tables, ownerId, moreBytes) ? ok([]) : quotaRefusal(tables, { ownerId, moreBytes });
  return decideRoom(tables, { ownerId, writer: context.writer, atMs: context.atMs }, moreBytes);
}

interface NewVersion {
  readonly ownerId: number;
  /** The file before the save. */
  readonly entry: EntryRecord;
  readonly sizeBytes: number;
  readonly needsRoom: boolean;
}

/** Deletes the versions that a save pushes out, and those that give way to it. */
function decideRoomForVersion(
  tables: TableReader,
  { ownerId, entry, sizeBytes, needsRoom }: NewVersion,
  { atMs, writer }: SaveContext,
): Result<readonly DomainEvent[], Refusal> {
  if (entry.versionCount < recentVersionsMax && (!needsRoom || fitsQuota(tables, ownerId, sizeBytes))) return ok([]);
  if (isVersioningEnabled(tables, entry.parentId))
    return needsRoom ? decideRoom(tables, { ownerId, writer, atMs }, sizeBytes) : ok([]);
  const before = [...versionsOf(tables, entry)];
  const current = must(before.at(-1), "a file has a version");
  const { appPasswordId } = writer;
  const saved = { ...current, versionId: 0, sizeBytes, createdAtMs: atMs, appPasswordId, contentId: undefined };
  const all = [...before, { ...saved, listedAs: undefined }];
  const surplus = pushedOut(all);
  const purges = purgesOfOneBatch(surplus);
  if (!needsRoom) return ok(purges);
  const gone = new Set(surplus.slice(0, purges.length));
  const versions = all.filter((one) => !gone.has(one));
  const moreBytes = sizeBytes - (olderBytesOf(all) - olderBytesOf(versions));
  const room = decideRoom(tables, { ownerId, writer, atMs, save: { entryId: current.entryId, versions } }, moreBytes);
  return room.ok ? ok([...purges, ...room.value]) : room;
}

/** The refusal if the file of this name does not have the version that the writer expects; otherwise undefined. */
export function checkCondition(
  tables: TableReader,
  { parentId, name, ifVersionId }: Omit<FilePlace, "conflict">,
): { readonly ok: false; readonly error: Refusal } | undefined {
  if (ifVersionId === undefined) return undefined;
  const { versionId = 0, etagVersionId } = childNamed(tables, parentId, name)?.entry ?? {};
  return versionId !== 0 && [0, versionId, etagVersionId].includes(ifVersionId) ? undefined : changedMeanwhile();
}

type FilePlace = { readonly parentId: number } & Pick<Content, "name" | "conflict" | "ifVersionId">;

/**
 * The refusal that the quota would give if a file of this size were committed now; otherwise undefined. Versions that
 * would give way stay until the commit. What may turn out to be the current content again is let through.
 */
export function checkPlannedQuota(
  tables: TableReader,
  ownerId: number,
  file: FilePlace & Pick<Content, "sizeBytes">,
  asked: SaveContext,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const context = withWriterIn(ownerId, asked);
  const { sizeBytes } = file;
  const entry = replacedBy(tables, file)?.entry;
  if (entry !== undefined && mayBeResave(tables, entry, sizeBytes)) return undefined;
  if (entry !== undefined && !mayReplace(file)) return nameTaken(file.name);
  const room =
    entry === undefined
      ? decideRoomForFile(tables, ownerId, sizeBytes, context)
      : decideRoomForVersion(tables, { ownerId, entry, sizeBytes, needsRoom: true }, context);
  if (!room.ok) return room;
  // Versions that are deleted for the file free metadata too, so only the commit can tell.
  if (room.value.length > 0) return undefined;
  const chunkCount = Math.ceil(sizeBytes / (tables.get(clusterTable, [])?.chunkSizeBytes ?? Infinity));
  return checkMetadataLimit(tables, ownerId, chunkListBytes(chunkCount));
}

/**
 * The refusal of the first `sizeBytes` of an upload if they would not fit even in place of all older versions; otherwise
 * undefined. It is asked for every part, so it does not look at single versions.
 */
export function checkPartialUpload(
  tables: TableReader,
  ownerId: number,
  file: FilePlace & Pick<Content, "sizeBytes">,
  { writer }: SaveContext,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const freedBytesMax = olderVersionBytes(tables, ownerId) + (replacedBy(tables, file)?.entry.sizeBytes ?? 0);
  if (fitsQuota(tables, ownerId, file.sizeBytes - freedBytesMax)) return undefined;
  return quotaRefusal(tables, { ownerId, moreBytes: file.sizeBytes, writer });
}

/** Whether a request may give an existing file other content. */
export function mayReplace({ conflict, ifVersionId }: FilePlace): boolean {
  return conflict === ConflictPolicy.REPLACE || ifVersionId !== undefined;
}

/** The existing file that a write replaces or is compared with, if there is one. */
export function replacedBy(tables: TableReader, file: FilePlace): ReturnType<typeof childNamed> {
  if (!mayReplace(file) && file.conflict !== ConflictPolicy.FAIL_IF_DIFFERENT) return undefined;
  const present = childNamed(tables, file.parentId, file.name);
  return present?.entry.kind === entryKind.file ? present : undefined;
}
