/** The activity and notifications of shares. */
import { roleName } from "@holdfast/base";
import type { ActivityRule } from "../../kernel/activity.ts";
import type { EventOf } from "../../kernel/events.ts";
import { groupTable } from "../../kernel/groups.ts";
import type { NotificationRule } from "../../kernel/notifications.ts";
import { actionOn } from "../activity/actions.ts";

/** An entry was shared, or the role of a share was changed. */
export const shareActivity: ActivityRule<EventOf<"shareSet">> = {
  kind: {
    name: "shared",
    grouping: "byEntry",
    grantsAccess: true,
    sentence: ({ what, whom, single }) => `shared ${what} with ${whom} as ${roleName(single?.role)}`,
  },
  action: ({ entryId, granteeId, role }, tables) => actionOn(tables, entryId, { granteeId, role, isShared: true }),
};

/** A user revoked a share. The automatic cleanup after an entry or a grantee is deleted is not recorded. */
export const unshareActivity: ActivityRule<EventOf<"shareRemoved">> = {
  kind: { name: "unshared", grouping: "byEntry", sentence: ({ what, whom }) => `stopped sharing ${what} with ${whom}` },
  action: ({ entryId, granteeId, userId }, tables) =>
    userId === 0 ? undefined : actionOn(tables, entryId, { granteeId }),
};

/** The grantee is notified of a new share, but not when its role changes. */
export const shareNotification: NotificationRule<EventOf<"shareSet">> = {
  kind: {
    name: "shared",
    sentence({ what, role, ownerId, readerId, recipientId }, tables) {
      // The owner can be a member of the group that got the share.
      if (ownerId === readerId) return undefined;
      const group = tables.get(groupTable, [recipientId]);
      return `shared ${what} with ${group === undefined ? "you" : `your group ${group.name}`} as ${roleName(role)}`;
    },
  },
  notice: ({ entryId, granteeId, userId, role, formerRole }) =>
    formerRole === 0 && granteeId !== userId
      ? { recipientIds: [granteeId], actorId: userId, entryId, role }
      : undefined,
};
