import {
  checkModifiedAt,
  checkName,
  featureLevels,
  must,
  ok,
  refused,
  sharedWithMeId,
  sharedWithMeName,
  type Result,
} from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import { createDraft, type Draft } from "../../kernel/draft.ts";
import type { EventOf } from "../../kernel/events.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { invalid, type Refused } from "../../kernel/refusals.ts";
import { nextIds } from "../../kernel/state.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import type { Destination } from "../tree/access.ts";
import { checkEntryLimit } from "../tree/account-limits.ts";
import { childNamed } from "../tree/children.ts";
import { entryKind, entryTable } from "../tree/entries.ts";
import { isEtagOf } from "../tree/etags.ts";
import { keepBothName } from "../tree/keep-both.ts";
import { locateFolder, type LocatedEntry } from "../tree/locate.ts";
import { nameTaken } from "../tree/lookup.ts";
import { checkDepth } from "./depth.ts";
import { transience } from "./transient-entries.ts";

/** Up to this many new folders of a path each update the folders above them, and each appear in the activity. */
const singleFoldersMax = 8;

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
  const beyond = checkDepth(parent, 1) ?? checkEntryLimit(tables, ownerId, 1);
  if (beyond !== undefined) return beyond;
  const [entryId = 0] = nextIds(tables, "entry");
  const transient = transience(folder, { isFolder: true });
  return ok({
    events: [{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs, ...transient }],
    outcome: { entryId, name },
  });
}

/** The name and the attributes of a folder that is created because it is on a path. */
export type PathFolder = Pick<EventOf<"folderCreated">, "name"> &
  Partial<Pick<EventOf<"folderCreated">, "modifiedAtMs" | "spelling" | "isFromS3" | "isImplied">>;

/**
 * Adds new folders to a draft, each inside the one before, and returns the innermost. The depth limit bounds their number,
 * and the work is proportional to it. After a refusal the draft is unchanged.
 */
export function createNestedFolders(
  draft: Draft,
  parent: LocatedEntry,
  folders: readonly PathFolder[],
): Result<LocatedEntry, Refusal> {
  const { tables } = draft;
  const [outermost] = folders;
  if (outermost === undefined) return ok(parent);
  const first = decideCreateFolder(tables, parent, { name: outermost.name, keepExisting: false, modifiedAtMs: 0 });
  if (!first.ok) return first;
  const { ownerId } = parent;
  const beyond = checkDepth(parent, folders.length) ?? checkEntryLimit(tables, ownerId, folders.length);
  if (beyond !== undefined) return beyond;
  const problem = folders.map(({ name }) => checkName(name)).find((one) => one !== undefined);
  if (problem !== undefined) return invalid(`The folder can't be made: ${problem}`);
  const firstId = must(first.value.outcome.entryId, "a folder has an id");
  const lastId = firstId + folders.length - 1;
  const isCountedOnce = folders.length > singleFoldersMax && hasLevel(tables, featureLevels.isolation);
  draft.add(
    folders.map((folder, position) => {
      const entryId = firstId + position;
      const parentId = position === 0 ? parent.entryId : entryId - 1;
      const counted = isCountedOnce ? { countedFolders: entryId === lastId ? folders.length : 0 } : {};
      return { kind: "folderCreated", entryId, parentId, ownerId, modifiedAtMs: 0, ...folder, ...counted };
    }),
  );
  return ok(locateFolder(tables, lastId));
}

/**
 * Creates the missing folders of a destination, and decides the rest as if they were there. A refusal creates none.
 * `folderNamed` gives each folder its attributes.
 */
export function decideIn(
  tables: TableReader,
  context: MayDraft & { readonly target: Destination },
  decideRest: (tables: TableReader, folder: LocatedEntry) => DecideResult,
  folderNamed = (name: string): PathFolder => ({ name }),
): DecideResult {
  const { folder, missingNames } = context.target;
  if (missingNames.length === 0) return decideRest(tables, folder);
  const draft = createDraft(tables, context);
  const innermost = createNestedFolders(draft, folder, missingNames.map(folderNamed));
  if (!innermost.ok) return innermost;
  const rest = decideRest(draft.tables, innermost.value);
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
  if (name !== sharedWithMeName) return false;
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

/** The refusal if a request states an ETag, and the entry has another. */
export function checkEtag(tables: TableReader, { entryId, entry }: LocatedEntry, etag?: string): Refused | undefined {
  return etag === undefined || isEtagOf(tables, entryId, entry, etag) ? undefined : changedMeanwhile();
}
