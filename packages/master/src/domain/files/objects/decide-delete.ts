/** Decisions that remove objects, and the implied folders that they leave empty. */
import { must, ok, type AccountPrincipal } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { createDraft, type Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { MayDraft, SparesFolders } from "../../kernel/feature.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { findFor } from "../entries/access.ts";
import { purgeEvents } from "../entries/decide-purge.ts";
import { entryKind, type EntryRecord } from "../entries/entry-record.ts";
import { locateFolder, trashing, type LocatedEntry } from "../entries/locate.ts";
import { entryTable } from "../entries/state.ts";
import { versionsOf } from "../entries/versions.ts";
import { objectAt, refuseFor } from "./access.ts";
import { checkConditions } from "./conditions.ts";

/** A command takes no further key once it has this many, or changes this many rows. */
const keysMax = 250;
const rowsMax = 700;
const noBytes = new Uint8Array(0);

interface DeleteContext extends MayDraft, SparesFolders {
  readonly writer: AccountPrincipal;
  readonly bucket: LocatedEntry;
}

interface Deletion extends DeleteContext {
  readonly draft: Draft;
  /** Whether an app password or an upload points at a folder. */
  readonly isInUse: (folderId: number) => boolean;
}

/** Each key is decided after those before it, and has a result of its own. */
export function decideDeleteObjects(
  tables: TableReader,
  command: CommandOf<"deleteObjects">,
  context: DeleteContext,
): DecideResult {
  const draft = createDraft(tables, context);
  const deletion = { ...context, draft, isInUse: usesOf(tables, context) };
  const objectResults = [];
  for (const object of command.objects.slice(0, keysMax)) {
    if (draft.rowCount() >= rowsMax) break;
    const error = deleteObject(deletion, object)?.error;
    objectResults.push({ errorKind: error?.kind, errorMessage: error?.message, errorReason: error?.reason });
  }
  return ok({ events: draft.events, outcome: { objectResults } });
}

function usesOf(tables: TableReader, { writer, bucket, foldersInUse }: DeleteContext): Deletion["isInUse"] {
  let sets: readonly ReadonlySet<number>[] | undefined;
  return (folderId) => {
    sets ??= [...new Set([writer.userId, bucket.ownerId])].map((userId) => foldersInUse(tables, userId));
    return sets.some((set) => set.has(folderId));
  };
}

function deleteObject(
  deletion: Deletion,
  { key, conditions }: CommandOf<"deleteObjects">["objects"][number],
): Refused | undefined {
  const { draft, writer, bucket } = deletion;
  const object = objectAt(draft.tables, bucket.entryId, key);
  if (object === undefined) return undefined;
  const { entryId, entry } = object;
  const found = findFor(draft.tables, writer, "change", entryId);
  if (found === undefined) return refuse("denied", `Only editors of its folder can delete "${entry.name}".`);
  const unmet = checkConditions(entry, conditions);
  if (unmet !== undefined) return unmet;
  if (entry.childCount > 0) draft.add([{ kind: "folderMarked", entryId, isImplied: true, objectMetadata: noBytes }]);
  else removeWithImplied(deletion, found);
  return undefined;
}

/** An implied folder that somebody has shared or otherwise uses stays, and so becomes kept. */
function removeWithImplied({ draft, writer, bucket, isInUse }: Deletion, object: LocatedEntry): void {
  for (let found = object; ;) {
    const { parentId } = found.entry;
    const parent = must(draft.tables.get(entryTable, [parentId]), "an object is in a folder");
    const isUsed = found.entry.kind === entryKind.folder && isInUse(found.entryId);
    draft.add(removalEvents(draft.tables, found, { writer, isUsed }));
    const isEmptied = parent.isImplied === true && parent.childCount === 1 && parentId !== bucket.entryId;
    if (!isEmptied || hasAdditions(parent) || parent.hasLocks === true || isInUse(parentId)) return;
    found = locateFolder(draft.tables, parentId);
  }
}

/** Removes an empty bucket. */
export function decideDeleteBucket(tables: TableReader, _command: unknown, context: DeleteContext): DecideResult {
  const { writer, bucket } = context;
  if (bucket.entry.childCount > 0) return refuseFor("notEmpty", "BucketNotEmpty", "The bucket is not empty.");
  const isUsed = usesOf(tables, context)(bucket.entryId);
  return ok({ events: removalEvents(tables, bucket, { writer, isUsed }), outcome: {} });
}

/**
 * S3 deletes permanently only what it has stored itself; all else goes to the trash. So does a folder from which something
 * is in the trash, because that is its way back. An empty folder that S3 has made is nobody's loss, so a guest deletes it too.
 */
function removalEvents(
  tables: TableReader,
  found: LocatedEntry,
  { writer, isUsed }: { readonly writer: AccountPrincipal; readonly isUsed: boolean },
): readonly DomainEvent[] {
  const { entryId, entry } = found;
  const isDispensable =
    entry.kind === entryKind.folder
      ? entry.isFromS3 === true && entry.trashedChildCount === undefined
      : findFor(tables, writer, "purge", entryId) !== undefined &&
        [...versionsOf(tables, entry)].every(({ isFromS3, isKept }) => isFromS3 === true && !isKept);
  const isPermanent = isDispensable && !isUsed && !hasAdditions(entry);
  return isPermanent ? purgeEvents(tables, entryId, entry) : [trashing(found, writer.userId)];
}

function hasAdditions({ shareCount, linkCount, hasProperties }: EntryRecord): boolean {
  return (shareCount ?? linkCount ?? hasProperties) !== undefined;
}
