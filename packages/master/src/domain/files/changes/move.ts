import { checkName, must, ok } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import { invalid, refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import type { Destination } from "../tree/access.ts";
import { childNamed } from "../tree/children.ts";
import { entryKind } from "../tree/entry-record.ts";
import { locate, trashing, type LocatedEntry } from "../tree/locate.ts";
import { withWriterIn } from "../tree/version-retention.ts";
import { modificationTimeOf, readVersion } from "../tree/versions.ts";
import { checkCondition, decideContent, mayReplace, replacedBy, type ContentContext } from "./commit.ts";
import { checkSubtreeFits } from "./depth.ts";
import { checkNotLost } from "./lost-content.ts";
import { changedMeanwhile, checkEtag, chooseName, decideIn } from "./new-entries.ts";
import { purgeEvents } from "./purge.ts";
import { continuedFile, isBackupMove, removalOf, vacating } from "./saves.ts";
import { withAttributesOf, withTimes } from "./set-attributes.ts";
import { starHandedOver } from "./stars.ts";
import { decideTransferringMove, type Move } from "./transferring-move.ts";
import { isRecent, isSaving, isTransientName, mayDrop, type MayBeSaving } from "./transient-entries.ts";
import { contentOf } from "./version-content.ts";

type Transfer = CommandOf<"moveEntry" | "copyEntry">;

/**
 * What moves and copies have in common, in one step: missing folders are made, what is overwritten goes to the trash, and
 * the stated times are set. `decideRest` then moves or copies.
 */
export function decideTransfer<C extends Transfer>(
  tables: TableReader,
  command: C,
  context: ContentContext & { readonly source: LocatedEntry; readonly target: Destination },
  decideRest: (tables: TableReader, command: C, parent: LocatedEntry) => DecideResult,
): DecideResult {
  const { source } = context;
  const decided = decideIn(tables, context, (now, parent) => {
    const target = overwrittenBy(now, command, { source, parent });
    if (target === undefined) return decideRest(now, command, parent);
    if (source.ancestorIds.includes(target.entryId))
      return refuse("wouldCycle", "A folder can't be overwritten by something that is inside it.");
    const unmet = checkCondition(now, { ...target.entry, ifVersionId: command.ifVersionId });
    if (unmet !== undefined) return unmet;
    const draft = createDraft(now, context);
    draft.add(removalOf(now, target, { ...context, clientId: command.clientId }));
    const rest = decideRest(draft.tables, { ...command, ifVersionId: undefined }, parent);
    if (!rest.ok) return rest;
    return ok({
      events: [...draft.events, ...rest.value.events],
      outcome: { ...rest.value.outcome, isReplaced: true },
    });
  });
  return withTimes(decided, command);
}

/** What has to leave the target's name. A file that is replaced by a file stays, and gets a version. */
function overwrittenBy(tables: TableReader, command: Transfer, { source, parent }: Move): LocatedEntry | undefined {
  if (command.overwrites !== true) return undefined;
  const name = command.targetName || source.entry.name;
  const present = checkName(name) === undefined ? childNamed(tables, parent.entryId, name) : undefined;
  if (present === undefined || present.entryId === source.entryId) return undefined;
  const areFiles = present.entry.kind === entryKind.file && source.entry.kind === entryKind.file;
  // Otherwise a document would lose its identity to the backup of the save before.
  const isOldBackup =
    command.kind === "moveEntry" &&
    isSaving(command) &&
    (present.entry.isTransient === true || name.startsWith(source.entry.name)) &&
    isBackupMove(source.entry, { parent, name });
  return areFiles && !isOldBackup ? undefined : locate(tables, present.entryId);
}

/** Another name, another folder, or both. If the folder has another owner, `isTransfer` must have allowed the move. */
export function decideMoveEntry(
  tables: TableReader,
  command: CommandOf<"moveEntry">,
  { source, parent }: Move,
  context: ContentContext,
): DecideResult {
  const { entryId, entry } = source;
  if (entry.parentId === 0) return invalid("A user's root folder can't be moved or renamed");
  if (command.ifRevision !== 0 && command.ifRevision !== entry.revision) return changedMeanwhile();
  const wantedName = command.targetName === "" ? entry.name : command.targetName;
  const problem = checkName(wantedName);
  if (problem !== undefined) return invalid(`The name can't be used: ${problem}`);
  const targetParentId = parent.entryId;
  if (targetParentId === entryId || parent.ancestorIds.includes(entryId))
    return refuse("wouldCycle", "A folder can't be moved into itself or into a folder inside it.");
  const { conflict, ifVersionId } = command;
  const wanted = { parentId: targetParentId, name: wantedName, conflict, ifVersionId };
  const unmet =
    checkEtag(tables, source, command.ifTag) ??
    checkCondition(tables, wanted) ??
    checkSubtreeFits(tables, source, parent);
  if (unmet !== undefined) return unmet;
  if (targetParentId === entry.parentId && wantedName === entry.name)
    return ok({ events: [], outcome: { entryId, name: entry.name } });
  const isFolder = entry.kind === entryKind.folder;
  const step = { ...context, clientId: command.clientId };
  const place = { parent, name: wantedName, sourceId: entryId };
  if (!isFolder && mayReplace(wanted) && replacedBy(tables, wanted) !== undefined)
    return decideMoveOntoFile(tables, { source, parent }, wantedName, step);
  if (continuedFile(tables, place, step) !== undefined) {
    const continued = decideMoveOntoFile(tables, { source, parent }, wantedName, step);
    if (continued.ok) return continued;
  }
  const name = chooseName(tables, { ...wanted, isFolder });
  if (!name.ok) return name;
  if (source.ownerId !== parent.ownerId)
    return decideTransferringMove(tables, { source, parent }, { name: name.value, mover: context.writer });
  const from = { sourceParentId: entry.parentId, sourceName: entry.name };
  const isBackup = isBackupMove(entry, place);
  const isQuiet =
    isSaving(step) && (isBackup || entry.isTransient === true) && isTransientName(name.value, { isFolder });
  return ok({
    events: [
      { kind: "entryMoved", entryId, ...from, targetParentId, targetName: name.value, ...(isQuiet ? { isQuiet } : {}) },
      ...(isBackup ? vacating(source, step) : []),
    ],
    outcome: { entryId, name: name.value },
  });
}

/**
 * Many programs save by writing a temporary file and renaming it onto the real one. That file keeps its id and its
 * history, and gets the content as a new version.
 */
function decideMoveOntoFile(
  tables: TableReader,
  { source, parent }: Move,
  name: string,
  context: ContentContext & MayBeSaving,
): DecideResult {
  const { entryId, entry } = source;
  const unmet = checkNotLost(tables, entry);
  if (unmet !== undefined) return unmet;
  const version = must(readVersion(tables, entry.versionId), "a file has a version");
  // Only the temporary file of a save disappears. Any other source goes to the trash, because later saves of the target
  // can push the moved content out of its versions.
  const isTemporary = entry.versionCount === 1 && (entry.isTransient === true || isRecent(version, context.atMs));
  const isDispensable =
    isTemporary && source.ownerId === parent.ownerId && mayDrop(version, withWriterIn(source.ownerId, context));
  const file = { parent, name, conflict: ConflictPolicy.REPLACE, modifiedAtMs: modificationTimeOf(version) };
  const content = { ...contentOf(version), isMoved: isDispensable, sourceId: entryId, clientId: context.clientId };
  const stored = decideContent(tables, { ...file, ...content }, context);
  const saved = withAttributesOf(tables, stored, { ...entry, entryId });
  if (!saved.ok || saved.value.outcome.comparison !== undefined) return saved;
  const removal = isDispensable ? purgeEvents(tables, entryId, entry) : [trashing(source, context.writer.userId)];
  const toId = must(saved.value.outcome.entryId, "a saved file has an id");
  const stars = starHandedOver(tables, context.writer.userId, { fromId: entryId, toId });
  return ok({ ...saved.value, events: [...saved.value.events, ...stars, ...removal] });
}
