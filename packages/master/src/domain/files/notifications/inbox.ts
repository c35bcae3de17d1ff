/** Reads a person's notifications, and puts them into words. */
import { asAccount, must, phrase, roleOf } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/activity";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { profileOf } from "../../kernel/groups.ts";
import type { AddressedNotice, NoticeTarget, NotificationKind, NotificationKinds } from "../../kernel/notifications.ts";
import { suspensionTable } from "../../kernel/suspension.ts";
import type { TableReader } from "../../store/tables.ts";
import { clusterActorId, sentenceFields } from "../activity/actors.ts";
import { viewOf } from "../tree/access.ts";
import { holderOf } from "../tree/held-shares.ts";
import { inboxTable, recipientOf, type StoredNotification } from "../tree/notifications.ts";
import { entryWithFolderPath } from "../tree/shown.ts";

/** The inbox of a person or a group keeps this many notifications, and a person is shown this many. */
export const inboxMax = 100;

/** A notification that has reached a person, directly or through a group. */
type Received = Omit<StoredNotification, "kind"> & AddressedNotice & { readonly kind: NotificationKind };

/** Every account gets this notification after a restore, so it is derived from the suspension and is in no inbox. */
const accessSuspended: NotificationKind = {
  name: "accessSuspended",
  target: () => ({ item: "", ownerId: 0, place: { entryId: 0, folderId: 0, path: "" } }),
  sentence: () =>
    phrase(
      "was restored from an earlier state. Confirm your suspended links, shares, app passwords and S3 keys on the Security page",
    ),
};

/** A person's own notifications, and those of their groups since they joined, newest first. */
export function receivedBy(tables: TableReader, kinds: NotificationKinds, readerId: number): readonly Received[] {
  const received: Received[] = [];
  for (const { granteeId: recipientId, sinceMs } of holderOf(tables, readerId).grantees)
    for (const stored of tables.get(inboxTable, [recipientId])?.notifications ?? []) {
      const kind = must(kinds.get(stored.kind), "every stored kind of notification is declared");
      if (stored.atMs >= sinceMs && (stored.actorId !== readerId || kind.notifiesActor === true))
        received.push({ ...stored, kind, readerId, recipientId });
    }
  return [...received, ...aboutSuspension(tables, readerId)].toSorted((one, other) => other.number - one.number);
}

function aboutSuspension(tables: TableReader, readerId: number): readonly Received[] {
  const suspension = tables.get(suspensionTable, []);
  if (suspension?.reason === undefined || readerId > suspension.throughUserId) return [];
  const { notificationNumber: number, sinceMs: atMs } = suspension;
  const details = { actorId: clusterActorId, sender: "", entryId: 0, role: 0, count: 1 };
  return [{ ...details, number, kind: accessSuspended, atMs, datedAtMs: atMs, readerId, recipientId: readerId }];
}

/** A person's notifications with a number above `afterNumber`, without those about entries that they can't reach now. */
export function notificationsFor(
  tables: TableReader,
  kinds: NotificationKinds,
  userId: number,
  afterNumber = 0,
): readonly PlainOf<Notification>[] {
  const { readThroughNumber } = recipientOf(tables, userId);
  const shown: PlainOf<Notification>[] = [];
  for (const received of receivedBy(tables, kinds, userId)) {
    const { number, kind } = received;
    if (number <= afterNumber || shown.length === inboxMax) break;
    const target = kind.target === undefined ? readableTarget(tables, received) : kind.target(tables, received);
    const english = target && kind.sentence({ ...received, ...target }, tables);
    if (target === undefined || english === undefined) continue;
    shown.push({
      number,
      kind: kind.name,
      atMs: received.datedAtMs,
      actor: profileOf(tables, received.actorId),
      ...sentenceFields(tables, received, { readerId: userId, english }),
      isUnread: number > readThroughNumber,
      ...target.place,
    });
  }
  return shown;
}

/** The entry of a notification as the reader sees it, or undefined if they no longer have the role that it requires. */
function readableTarget(tables: TableReader, { kind, readerId, entryId }: Received): NoticeTarget | undefined {
  const view = viewOf(tables, asAccount(readerId));
  const found = view.find(entryId);
  const { entry, folderPath } = entryWithFolderPath(tables, view, entryId) ?? {};
  if (entry === undefined || found === undefined || roleOf(readerId, found) < (kind.roleMin ?? 0)) return undefined;
  const folderId = entry.kind === EntryKind.FOLDER ? entryId : Number(entry.parentId);
  const isTeamFolder = found.entry.parentId === 0;
  const name = `“${entry.name}”`;
  return {
    item: isTeamFolder ? phrase("the team folder {name}", { name }) : name,
    ownerId: found.ownerId,
    place: { entryId, folderId, path: `${folderPath === "/" ? "" : folderPath}/${entry.name}` },
  };
}
