import {
  checkModifiedAt,
  checkName,
  featureLevels,
  ok,
  refused,
  sharedWithMeId,
  sharedWithMeName,
  type Result,
} from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { invalid, type Refused } from "../../kernel/refusals.ts";
import { nextIds } from "../../kernel/state.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { transience } from "../saving/transient.ts";
import { checkEntryLimit } from "../usage/limits.ts";
import type { Destination } from "./access.ts";
import { childNamed } from "./children.ts";
import { etagOf } from "./etags.ts";
import { keepBothName } from "./keep-both.ts";
import { locateFolder, type LocatedEntry } from "./locate.ts";
import { checkDepth, nameTaken } from "./lookup.ts";
import { entryKind, entryTable } from "./state.ts";

/** A folder in a folder. */
export function decideCreateFolder(
  tables: TableReader,
  parent: LocatedEntry,
  folder: Pick<CommandOf<"createFolder">, "name" | "keepExisting" | "modifiedAtMs" | "clientId">,
): DecideResult {
  const { name, keepExisting, modifiedAtMs } = folder;
  const problem = checkName(name);
  if (problem !== undefined) return invalid(`The folder can't be made: ${problem}`);
  const timeError = checkModifiedAt(modifiedAtMs);
  if (timeError !== undefined) return invalid(timeError);
  const { entryId: parentId, ownerId } = parent;
  const present = childNamed(tables, parentId, name);
  if (present === undefined && isReserved(tables, parentId, name))
    return keepExisting ? ok({ events: [], outcome: { entryId: sharedWithMeId, name } }) : nameTaken(name);
  if (present !== undefined) {
    if (!keepExisting || present.entry.kind !== entryKind.folder) return nameTaken(name);
    return ok({ events: [], outcome: { entryId: present.entryId, name } });
  }
  const beyond = checkDepth(parent) ?? checkEntryLimit(tables, ownerId, 1);
  if (beyond !== undefined) return beyond;
  const [entryId = 0] = nextIds(tables, "entry");
  const transient = transience(tables, folder, { isFolder: true });
  return ok({
    events: [{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs, ...transient }],
    outcome: { entryId, name },
  });
}

/** Makes the missing folders of a destination, and decides the rest as if they were there. A refusal makes none. */
export function decideIn(
  tables: TableReader,
  context: MayDraft & { readonly target: Destination },
  decideRest: (tables: TableReader, folder: LocatedEntry) => DecideResult,
): DecideResult {
  let { folder } = context.target;
  if (context.target.missingNames.length === 0) return decideRest(tables, folder);
  const draft = createDraft(tables, context);
  for (const name of context.target.missingNames) {
    const created = decideCreateFolder(draft.tables, folder, { name, keepExisting: false, modifiedAtMs: 0 });
    if (!created.ok) return created;
    draft.add(created.value.events);
    folder = locateFolder(draft.tables, created.value.outcome.entryId);
  }
  const rest = decideRest(draft.tables, folder);
  return rest.ok ? ok({ ...rest.value, events: [...draft.events, ...rest.value.events] }) : rest;
}

/** The name as wanted when it is free, else what the policy says (replace is for content only and counts as fail). */
export function chooseName(
  tables: TableReader,
  wanted: { readonly parentId: number; readonly name: string; readonly conflict: number; readonly isFolder: boolean },
): Result<string, Refusal> {
  const isTaken = (name: string): boolean =>
    childNamed(tables, wanted.parentId, name) !== undefined || isReserved(tables, wanted.parentId, name);
  if (!isTaken(wanted.name)) return ok(wanted.name);
  if (wanted.conflict !== ConflictPolicy.KEEP_BOTH) return nameTaken(wanted.name);
  const name = keepBothName(wanted.name, { isFolder: wanted.isFolder, isTaken });
  return name === undefined ? nameTaken(wanted.name) : ok(name);
}

/** Whether this is the place of somebody's "Shared with me". */
function isReserved(tables: TableReader, parentId: number, name: string): boolean {
  if (name !== sharedWithMeName || !hasLevel(tables, featureLevels.sharing)) return false;
  const owner = tables.get(usersTable, [tables.get(entryTable, [parentId])?.ownerId ?? 0]);
  return owner?.rootEntryId === parentId && owner.isTeam !== true;
}

/** A file with the name that it has at its destination, which differs from that in "Shared with me". */
export function named<T extends { readonly name: string }>(file: T, { fileName }: Destination): T {
  return fileName === undefined ? file : { ...file, name: fileName };
}

/** The refusal when a condition on the present state does not hold. */
export function changedMeanwhile(): { readonly ok: false; readonly error: Refusal } {
  return refused({
    kind: "versionConflict",
    message: "The file or folder was changed by somebody else meanwhile. Nothing was changed; look again and retry.",
  });
}

/** The refusal if a request states an ETag, and the entry has another. What a folder's has added for one caller is ignored. */
export function checkEtag(tables: TableReader, { entryId, entry }: LocatedEntry, etag?: string): Refused | undefined {
  if (etag === undefined) return undefined;
  const own = etagOf(tables, entryId, entry);
  const isMet = etag === own || (entry.kind === entryKind.folder && etag.startsWith(`${own}-`));
  return own !== "" && isMet ? undefined : changedMeanwhile();
}
