import { asAccount, roleOf, roles } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/master";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { groupTable } from "../../kernel/groups.ts";
import type { TableReader } from "../../store/tables.ts";
import { asRole, counted, subjectOf } from "../activity/sentences.ts";
import { viewOf } from "../entries/access.ts";
import { entryWithFolderPath } from "../entries/shown.ts";
import { holderOf } from "../shares/held.ts";
import { inboxTable, recipientOf, type StoredNotification } from "./state.ts";

/** Notifications of one person or group. */
export const inboxMax = 100;

/** A person's own notifications and those of their groups since they joined, newest first. */
export function storedFor(
  tables: TableReader,
  userId: number,
): readonly (StoredNotification & { readonly granteeId: number })[] {
  return holderOf(tables, userId)
    .grantees.flatMap(({ granteeId, sinceMs }) =>
      (tables.get(inboxTable, [granteeId])?.notifications ?? [])
        .filter(({ atMs, actorId }) => atMs >= sinceMs && actorId !== userId)
        .map((one) => ({ ...one, granteeId })),
    )
    .toSorted((one, other) => other.number - one.number);
}

/** A person's notifications after a number, in words. Those about what they can't read now are left out. */
export function notificationsFor(
  tables: TableReader,
  userId: number,
  afterNumber = 0,
): readonly PlainOf<Notification>[] {
  const view = viewOf(tables, asAccount(userId));
  const { readThroughNumber } = recipientOf(tables, userId);
  const shown: PlainOf<Notification>[] = [];
  for (const one of storedFor(tables, userId)) {
    const { number, kind, entryId } = one;
    if (number <= afterNumber || shown.length === inboxMax) break;
    const { entry, folderPath } = entryWithFolderPath(tables, view, entryId) ?? {};
    const found = view.find(entryId);
    if (entry === undefined || found === undefined) continue;
    // A group may be given what is a member's own.
    if (kind === "shared" && found.ownerId === userId) continue;
    if (kind === "filesReceived" && roleOf(userId, found) < roles.manager) continue;
    const groupName = tables.get(groupTable, [one.granteeId])?.name;
    shown.push({
      number,
      kind,
      atMs: one.datedAtMs,
      who: subjectOf(tables, one, userId),
      text: predicateOf(one, `“${entry.name}”`, groupName === undefined ? "you" : `your group ${groupName}`),
      isUnread: number > readThroughNumber,
      entryId,
      folderId: entry.kind === EntryKind.FOLDER ? entryId : Number(entry.parentId),
      path: `${folderPath === "/" ? "" : folderPath}/${entry.name}`,
    });
  }
  return shown;
}

function predicateOf({ kind, role, count }: StoredNotification, name: string, whom: string): string {
  if (kind === "filesReceived") return `sent ${counted(count, "file")} to ${name} through a link`;
  if (kind === "handedOver") return `handed ${name} over to ${whom}`;
  return `shared ${name} with ${whom} ${asRole(role)}`;
}
