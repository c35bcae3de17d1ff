import { ok, phrase, type AccountPrincipal } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { invalid, refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { findFor } from "../../tree/access/access.ts";
import { holdsAnything } from "../../tree/places/children.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { changedMeanwhile, checkEtag } from "../checks/etag-conditions.ts";
import { isPrunable } from "../deletion/pruning.ts";
import { purgeEvents } from "../deletion/purge.ts";
import type { SaveContext } from "../saving/save-space.ts";
import { removalOf, vacating } from "../saving/saves.ts";

/**
 * Moves an entry to its owner's trash, or deletes it permanently if the command may bypass the trash or prunes
 * application data. An item that is directly in "Shared with me" is hidden instead.
 */
export function decideTrashEntry(
  tables: TableReader,
  command: CommandOf<"trashEntry">,
  { writer, atMs, found }: SaveContext & { readonly found: LocatedEntry & { readonly isReceived?: true } },
): DecideResult {
  const { entryId, entry, isReceived = false } = found;
  if (entry.parentId === 0 && !isReceived) return invalid(phrase("The root folder can't be moved to the trash."));
  const unmet = checkEtag(tables, found, command.ifTag);
  if (unmet !== undefined) return unmet;
  if ((command.ifRevision ?? entry.revision) !== entry.revision) return changedMeanwhile();
  if (command.onlyIfEmpty && holdsAnything(entry))
    return refuse("notEmpty", phrase('The folder "{name}" is not empty.', { name: entry.name }));
  const isBypassing = command.bypassesTrash === true && mayPurge(tables, writer, entryId);
  if (!isReceived && (isBypassing || isPrunable(tables, found, { writer, atMs })))
    return ok({ events: purgeEvents(tables, entryId, entry), outcome: { entryId } });
  const step = { writer, atMs, clientId: command.clientId };
  const events = isReceived
    ? [{ kind: "shareHidden", userId: writer.userId, entryId, isHidden: true } as const]
    : [...removalOf(tables, found, step), ...vacating(found, step)];
  return ok({ events, outcome: { entryId } });
}

function mayPurge(tables: TableReader, writer: AccountPrincipal, entryId: number): boolean {
  return writer.restrictedWriterId === undefined && findFor(tables, writer, "purge", entryId) !== undefined;
}
