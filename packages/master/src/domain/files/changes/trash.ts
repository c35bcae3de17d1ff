import { ok, type AccountPrincipal, type Result } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import { createDraft, type Draft } from "../../kernel/draft.ts";
import type { MayDraft, SparesFolders } from "../../kernel/feature.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { findFor, type Destination } from "../tree/access.ts";
import { holdsAnything } from "../tree/children.ts";
import { entryTable } from "../tree/entries.ts";
import { entryKind, type EntryRecord } from "../tree/entry-record.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { wayBack } from "../tree/lookup.ts";
import { ownerOf } from "../tree/new-owners.ts";
import type { SaveContext } from "./commit.ts";
import { checkSubtreeFits } from "./depth.ts";
import { checkEtag, chooseName } from "./new-entries.ts";
import { purgeEvents } from "./purge.ts";
import { planMerge, remakeFolders } from "./remade-folders.ts";
import { removalOf, vacating } from "./saves.ts";

/** Into its owner's trash with everything below it, unless that is bypassed. An entry of "Shared with me" is only hidden. */
export function decideTrashEntry(
  tables: TableReader,
  command: CommandOf<"trashEntry">,
  { writer, atMs, found }: SaveContext & { readonly found: LocatedEntry & { readonly isReceived?: true } },
): DecideResult {
  const { entryId, entry, isReceived = false } = found;
  if (entry.parentId === 0 && !isReceived) return invalid("A user's root folder can't be put into the trash");
  const unmet = checkEtag(tables, found, command.ifTag);
  if (unmet !== undefined) return unmet;
  if (command.onlyIfEmpty && holdsAnything(entry))
    return refuse("notEmpty", `The folder "${entry.name}" is not empty.`);
  if (command.bypassesTrash === true && mayPurge(tables, writer, entryId))
    return ok({ events: purgeEvents(tables, entryId, entry), outcome: { entryId } });
  const step = { writer, atMs, clientId: command.clientId };
  const events = isReceived
    ? [{ kind: "shareHidden", userId: writer.userId, entryId, isHidden: true } as const]
    : [...removalOf(tables, found, step), ...vacating(found, step)];
  return ok({ events, outcome: { entryId } });
}

interface RestoreContext extends MayDraft, SparesFolders {
  readonly account: AccountPrincipal;
  readonly found: LocatedEntry;
  readonly target: Destination;
}

function mayPurge(tables: TableReader, writer: AccountPrincipal, entryId: number): boolean {
  return writer.appPasswordId === undefined && findFor(tables, writer, "purge", entryId) !== undefined;
}

/**
 * Out of the trash, or out of a folder in it: to `target` if the command names a folder, and otherwise to its former path,
 * for which `target` is what `restoreTargetOf` gave. A folder is merged with one that an earlier restore made for it.
 * Otherwise a taken name gets a number.
 */
export function decideRestoreEntry(
  tables: TableReader,
  { targetParentId }: CommandOf<"restoreEntry">,
  context: RestoreContext,
): DecideResult {
  const { entryId, entry, isInTrash } = context.found;
  if (!isInTrash) return notFound("trashedItem");
  if (context.target.folder.ownerId !== context.found.ownerId)
    return invalid("It can only be restored among its owner's files. Restore it, and then move it");
  const place = restoredPlace(tables, context, { isChosen: targetParentId !== 0 });
  if (!place.ok) return place;
  const { draft, parent } = place.value;
  const name = chooseName(draft.tables, {
    parentId: parent.entryId,
    name: entry.name,
    conflict: ConflictPolicy.KEEP_BOTH,
    isFolder: entry.kind === entryKind.folder,
  });
  if (!name.ok) return name;
  const merge = planMerge(
    draft.tables,
    { ...entry, entryId },
    { parentId: parent.entryId, userId: context.account.userId, foldersInUse: context.foldersInUse },
  );
  const targetName = merge?.name ?? name.value;
  const events = [...draft.events];
  if (merge !== undefined) events.push(merge.before);
  // Only what was trashed by itself can be restored, so it leaves its trashed folder that way.
  if (entry.trashedAtMs === 0) events.push({ kind: "entryTrashed", entryId, sourceParentId: entry.parentId });
  events.push({ kind: "entryRestored", entryId, targetParentId: parent.entryId, targetName }, ...(merge?.after ?? []));
  return ok({ events, outcome: { entryId, name: targetName } });
}

/** The folder that an entry is restored to. If its former place is too deep by now, that is the owner's root folder. */
function restoredPlace(
  tables: TableReader,
  context: RestoreContext,
  { isChosen }: { readonly isChosen: boolean },
): Result<{ readonly draft: Draft; readonly parent: LocatedEntry }, Refusal> {
  const { account, found, target } = context;
  const draft = createDraft(tables, context);
  const parent = remakeFolders(draft, target.folder, isChosen ? [] : wayBack(tables, found.entry).trashed);
  const tooDeep = checkSubtreeFits(tables, found, parent);
  if (tooDeep === undefined) return ok({ draft, parent });
  const mayGoToRoot = !isChosen && tooDeep.error.kind === "invalidArgument";
  const root = mayGoToRoot ? findFor(tables, account, "add", rootIdOf(tables, found.entry)) : undefined;
  return root === undefined ? tooDeep : ok({ draft: createDraft(tables, context), parent: root });
}

/** The folder outside the trash at which the way to an entry's former place begins; else its owner's root. */
export function restoreTargetOf(tables: TableReader, entryId: number): number {
  const entry = tables.get(entryTable, [entryId]);
  return entry === undefined ? 0 : wayBack(tables, entry).folderId || rootIdOf(tables, entry);
}

function rootIdOf(tables: TableReader, entry: EntryRecord): number {
  return tables.get(usersTable, [ownerOf(tables, entry)])?.rootEntryId ?? 0;
}
