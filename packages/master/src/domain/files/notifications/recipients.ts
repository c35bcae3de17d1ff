/** What features use to choose the recipients of a notification. */
import { roles } from "@holdfast/base";
import type { FeedChange } from "../../kernel/feature.ts";
import { idsIn } from "../../kernel/groups.ts";
import { teamOf } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { locate } from "../tree/locate.ts";
import { granteesSet, shareTable } from "../tree/shares.ts";

/** One notification goes to at most this many people and groups, which limits the size of its batch. */
export const recipientsMax = 20;

/** Who is notified on behalf of an owner: the person, or the first people and groups that manage the team folder. */
export function representativesOf(tables: TableReader, ownerId: number): readonly number[] {
  const rootId = teamOf(tables, ownerId)?.rootEntryId;
  if (rootId === undefined) return [ownerId];
  const isManager = (id: number) => tables.get(shareTable, [rootId, id])?.role === roles.manager;
  return idsIn(tables, granteesSet(rootId)).filter(isManager).slice(0, recipientsMax);
}

/** The representatives of an entry's owner. There are none if the entry is deleted or hidden. */
export function ownersOfEntry(tables: TableReader, entryId: number): readonly number[] {
  const ownerId = locate(tables, entryId)?.ownerId;
  return ownerId === undefined ? [] : representativesOf(tables, ownerId);
}

/** The change that makes a person's open pages reload their notifications. */
export function inboxChanged(userId: number): FeedChange {
  return { kind: "personalList", userId, list: "notifications" };
}
