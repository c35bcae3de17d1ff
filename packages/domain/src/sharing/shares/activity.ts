/** The activity and notifications of shares. */
import { phrase, roles, secondMs, sharedWithMeId, sharedWithMeName, type Phrase } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { actionOn } from "../../activity/log/actions.ts";
import { readableTarget } from "../../activity/notifications/inbox.ts";
import { representativesOf } from "../../activity/notifications/recipients.ts";
import type { ActivityRule } from "../../kernel/activity.ts";
import type { EventOf } from "../../kernel/events.ts";
import { groupTable } from "../../kernel/groups.ts";
import type { Notice, NotificationKind, NotificationRule } from "../../kernel/notifications.ts";
import { profileName } from "../../kernel/profiles.ts";
import type { TableReader } from "../../store/tables.ts";
import { mayShare } from "../../tree/access/held-shares.ts";
import { shareTable } from "../../tree/access/shares.ts";
import { locate } from "../../tree/places/locate.ts";
import { reminderDays } from "./ending-shares.ts";

/** The activity for sharing an entry, or for changing the role of a share. */
export const shareActivity: ActivityRule<EventOf<"shareSet">> = {
  kind: {
    name: "shared",
    grouping: "byEntry",
    grantsAccess: true,
    sentence: ({ items, people, single }) =>
      phrase("shared {items} with {people} as {role}", { items, people, role: roleWord(single?.role) }),
  },
  action: ({ entryId, granteeId, role }, tables) =>
    actionOn(tables, entryId, { otherPartyId: granteeId, role, isShared: true }),
};

/**
 * The activity for a share that a user removed. The automatic cleanup of deleted entries and grantees has no activity.
 */
export const unshareActivity: ActivityRule<EventOf<"shareRemoved">> = {
  kind: {
    name: "unshared",
    grouping: "byEntry",
    sentence: ({ items, people }) => phrase("stopped sharing {items} with {people}", { items, people }),
  },
  action: ({ entryId, granteeId, userId }, tables) =>
    userId === 0 ? undefined : actionOn(tables, entryId, { otherPartyId: granteeId }),
};

/** The activity for a share that has reached its expiry date. */
export const expiryActivity: ActivityRule<EventOf<"shareRemoved">> = {
  kind: {
    name: "shareExpired",
    grouping: "byEntry",
    sentence: ({ items, people }) =>
      phrase("stopped sharing {items} with {people}, because the share expired", { items, people }),
  },
  action: ({ entryId, granteeId, isExpired }, tables) =>
    isExpired === true ? actionOn(tables, entryId, { otherPartyId: granteeId }) : undefined,
};

/** The reminder that a share expires soon. */
export const expiryReminder: NotificationRule<EventOf<"shareReminderSent">> = {
  kind: {
    name: "shareExpiring",
    roleMin: roles.editor,
    sentence({ item, entryId, detail: granteeId }, tables) {
      const share = tables.get(shareTable, [entryId, granteeId]);
      // The reminder disappears once the share has ended or has another date.
      if (share?.expiresAtMs === undefined || share.remindAtMs !== undefined) return undefined;
      const values = { item, name: profileName(tables, granteeId), days: reminderDays };
      return phrase(
        "will stop sharing {item} with {name} within {days} days, unless you change the expiry date",
        values,
      );
    },
  },
  notice: (event, tables) => ({
    recipientIds: remindedIds(tables, event),
    entryId: event.entryId,
    detail: event.granteeId,
  }),
};

/** Returns who is reminded of a share's expiry: the person who granted it if they can extend it, or else the owner. */
export function remindedIds(
  tables: TableReader,
  { entryId, granteeId }: EventOf<"shareReminderSent">,
): readonly number[] {
  const share = tables.get(shareTable, [entryId, granteeId]);
  const found = locate(tables, entryId);
  if (share === undefined || found === undefined) return [];
  const mayExtend = mayShare(tables, share.grantedById, found, share.isByEditor === true ? "link" : "share");
  return mayExtend ? [share.grantedById] : representativesOf(tables, found.ownerId);
}

const shared: NotificationKind = {
  name: "shared",
  sentence({ item, role, ownerId, readerId, recipientId }, tables) {
    // If the entry was shared with a group that its owner belongs to, the owner is not notified.
    if (ownerId === readerId) return undefined;
    const group = tables.get(groupTable, [recipientId]);
    const values = { item, role: roleWord(role) };
    return group === undefined
      ? phrase("shared {item} with you as {role}", values)
      : phrase("shared {item} with your group {group} as {role}", { ...values, group: group.name });
  },
  facts({ entryId, recipientId, actorId }, tables) {
    const { message, expiresAtMs } = tables.get(shareTable, [entryId, recipientId]) ?? {};
    return { quote: message?.senderId === actorId ? message.text : undefined, expiresAtMs };
  },
};

/** One notification for all shares of a selection. Its e-mail waits for the remaining requests of the selection. */
const sharedSeveral: NotificationKind = {
  ...shared,
  name: "sharedSeveral",
  spansEntries: true,
  emailDelayMs: 30 * secondMs,
  target(tables, notice) {
    const last = readableTarget(tables, notice);
    if (last === undefined || notice.count === 1) return last;
    const values = { item: last.item, count: notice.count - 1 };
    return {
      ...last,
      item: phrase("{item} and {count, plural, one {# other item} other {# other items}}", values),
      place: { entryId: sharedWithMeId, folderId: sharedWithMeId, path: `/${sharedWithMeName}` },
    };
  },
};

/** Notify the grantee of a new share or of a message. A change of role alone causes no notification. */
export const shareNotifications: readonly NotificationRule<EventOf<"shareSet">>[] = [
  { kind: shared, notice: (event) => (event.selectionId === undefined ? shareNotice(event) : undefined) },
  { kind: sharedSeveral, notice: (event) => (event.selectionId === undefined ? undefined : shareNotice(event)) },
];

function shareNotice(event: EventOf<"shareSet">): Notice | undefined {
  const { entryId, granteeId, userId, role, formerRole, message, selectionId } = event;
  if (granteeId === userId || (formerRole !== 0 && message === undefined)) return undefined;
  return { recipientIds: [granteeId], actorId: userId, entryId, role, detail: selectionId };
}

/** Returns the translatable name of a role that a share can give. */
export function roleWord(role: Role | undefined): Phrase {
  if (role === roles.manager) return phrase("manager");
  if (role === roles.commenter) return phrase("commenter");
  return role === roles.editor ? phrase("editor") : phrase("viewer");
}
