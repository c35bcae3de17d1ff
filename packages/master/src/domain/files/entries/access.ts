import {
  asAccount,
  judgeAccess,
  ok,
  refused,
  type AccessTarget,
  type Action,
  type Principal,
  type Result,
} from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import { ownerOf } from "./heirs.ts";
import { invalid, isGone, notFound } from "./lookup.ts";
import { entryKind, entryTable, type EntryRecord } from "./state.ts";
import type { TableReader } from "../../store/tables.ts";

/** Moving deep folders into deep folders can exceed `depthMax`, but never this limit. */
const chainMax = 4096;

export interface LocatedEntry extends AccessTarget {
  readonly entry: EntryRecord;
}

/** An entry, also in the trash, if the rule for access allows the action. Errors: notFound, denied. */
export function findEntry(
  tables: TableReader,
  entryId: number,
  principal: Principal,
  action: Action,
): Result<LocatedEntry, Refusal> {
  const located = locate(tables, entryId);
  if (located === undefined) return notFound("The file or folder");
  switch (judgeAccess(principal, action, located)) {
    case "allowed":
      return ok(located);
    case "denied":
      return refused({
        kind: "denied",
        message: `You may not do this to "${located.entry.name}". Nothing was changed.`,
      });
    case "absent":
      return notFound("The file or folder");
  }
}

/** Like `findEntry`, but what is in the trash does not exist. */
export function findAlive(
  tables: TableReader,
  entryId: number,
  principal: Principal,
  action: Action,
): Result<LocatedEntry, Refusal> {
  const found = findEntry(tables, entryId, principal, action);
  return found.ok && found.value.isInTrash ? notFound("The file or folder") : found;
}

/** A folder to which the account may add something. */
export function findAliveFolder(tables: TableReader, entryId: number, userId: number): Result<LocatedEntry, Refusal> {
  const found = findAlive(tables, entryId, asAccount(userId), "add");
  if (!found.ok) return found.error.kind === "notFound" ? notFound("The folder") : found;
  if (found.value.entry.kind !== entryKind.folder) return invalid("The target is a file, not a folder");
  return found;
}

function locate(tables: TableReader, entryId: number): LocatedEntry | undefined {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) return undefined;
  const ancestorIds: number[] = [];
  let top = entry;
  while (top.parentId !== 0) {
    ancestorIds.push(top.parentId);
    const parent = tables.get(entryTable, [top.parentId]);
    if (parent === undefined || ancestorIds.length > chainMax) return undefined;
    top = parent;
  }
  const isInTrash = top.trashedAtMs > 0;
  // The trash of a removed account is hidden until the heir has adopted it.
  if (isGone(tables, top) || (isInTrash && ownerOf(tables, top) !== top.ownerId)) return undefined;
  return { entryId, entry, ancestorIds, ownerId: top.ownerId, isInTrash };
}
