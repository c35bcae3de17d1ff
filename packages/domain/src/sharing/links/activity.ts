/** The activity and notifications of links. */
import { minuteMs, phrase, roles } from "@holdfast/base";
import { actionOn, added, unlessTransient } from "../../activity/log/actions.ts";
import { clusterActorId, visitorActorId } from "../../activity/log/actors.ts";
import { ownersOfEntry } from "../../activity/notifications/recipients.ts";
import type { ActivityKind, ActivityRule } from "../../kernel/activity.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { NotificationRule } from "../../kernel/notifications.ts";
import { personOf } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { linkTable } from "../../tree/access/links.ts";
import { locate } from "../../tree/places/locate.ts";

/**
 * Returns the activity rule for a change to a link. Only the entry's managers see this activity, because nobody else
 * may know about the entry's links.
 */
export function linkActivity(name: string, sentence: ActivityKind["sentence"]): ActivityRule<{ entryId: number }> {
  return {
    kind: { name, sentence, grouping: "separate", visibleTo: "managers" },
    action: ({ entryId }, tables) => actionOn(tables, entryId),
  };
}

/** The activity for a new link. A bucket's policy or ACL is not called a link, because nobody knows it by that name. */
export const createActivities: readonly ActivityRule<EventOf<"linkCreated">>[] = [
  {
    ...linkActivity("linkCreated", ({ items }) => phrase("created a link to {items}", { items })),
    action: ({ entryId, bucket, parentLinkId }, tables) =>
      (bucket ?? parentLinkId) === undefined ? actionOn(tables, entryId) : undefined,
  },
  {
    kind: {
      name: "itemsLinked",
      grouping: "summary",
      visibleTo: "managers",
      sentence: ({ items }) => phrase("included {items} in a public link", { items }),
    },
    action: ({ entryId, parentLinkId }, tables) => (parentLinkId === undefined ? undefined : actionOn(tables, entryId)),
  },
  {
    ...linkActivity("bucketPublished", ({ items }) => phrase("turned on public S3 access for {items}", { items })),
    action: ({ entryId, bucket }, tables) => (bucket === undefined ? undefined : actionOn(tables, entryId)),
  },
];

/** The activity for a link that a user revoked. The automatic cleanup of deleted entries has no activity. */
export const revokeActivities: readonly ActivityRule<EventOf<"linkRemoved">>[] = [
  {
    ...linkActivity("linkEnded", ({ items }) => phrase("revoked a link to {items}", { items })),
    action: ({ entryId, linkId, userId }, tables) =>
      userId === 0 || isBucketLink(tables, linkId) ? undefined : actionOn(tables, entryId),
  },
  {
    ...linkActivity("bucketUnpublished", ({ items }) =>
      phrase("removed a rule for public S3 access from {items}", { items }),
    ),
    action: ({ entryId, linkId, userId }, tables) =>
      userId !== 0 && isBucketLink(tables, linkId) ? actionOn(tables, entryId) : undefined,
  },
];

function isBucketLink(tables: TableReader, linkId: number): boolean {
  return tables.get(linkTable, [linkId])?.bucket !== undefined;
}

/**
 * The activity for a link that was stopped. A link can stop as a side effect of any user's command, so the activity is
 * always attributed to the cluster rather than to that user.
 */
export const stopActivity: ActivityRule<EventOf<"linkStopped">> = {
  ...linkActivity("linkStopped", ({ items }) =>
    phrase("stopped a link to {items}, because its creator lost access or an app password or S3 key was revoked", {
      items,
    }),
  ),
  action: ({ entryId }, tables) => actionOn(tables, entryId, { actorId: clusterActorId }),
};

/** The entry's owners are notified of a stopped link. */
export const stopNotification: NotificationRule<EventOf<"linkStopped">> = {
  kind: {
    name: "linksStopped",
    roleMin: roles.manager,
    sentence: ({ item, count }) =>
      phrase(
        "{count, plural, one {stopped # link to {item}, because its creator lost access or an app password or S3 key was revoked. Open Share to revoke the link or take it over} other {stopped # links to {item}, because their creator lost access or an app password or S3 key was revoked. Open Share to revoke the links or take them over}}",
        { item, count },
      ),
  },
  notice: ({ entryId }, tables) => ({ recipientIds: ownersOfEntry(tables, entryId), actorId: clusterActorId, entryId }),
};

/**
 * The activity for a file or folder that a visitor has uploaded. It is recorded for `linkUploaded`, because the event
 * that creates the entry does not contain the visitor's name.
 */
export const uploadActivity: ActivityRule<EventOf<"linkUploaded">> = {
  kind: added,
  action: ({ entryId, senderName }, tables) =>
    unlessTransient(tables, actionOn(tables, entryId, { sender: senderName })),
};

/**
 * The notification that a visitor has uploaded a file. The e-mail is delayed by five minutes, because more files
 * usually follow.
 */
export const uploadNotification: NotificationRule<EventOf<"linkUploaded">> = {
  kind: {
    name: "filesReceived",
    // In a team folder, the link's creator can be an editor.
    roleMin: roles.editor,
    emailDelayMs: 5 * minuteMs,
    sentence: ({ item, count }) =>
      phrase("sent {count, plural, one {# file} other {# files}} to {item} through a link", { item, count }),
  },
  notice({ linkId, isFolder, senderName: sender }, tables) {
    const entryId = tables.get(linkTable, [linkId])?.entryId;
    if (isFolder || entryId === undefined) return undefined;
    return { recipientIds: uploadRecipients(tables, linkId), actorId: visitorActorId, sender, entryId };
  },
};

/**
 * Returns the people who are notified of uploads through a link: the link's creator and the folder's owner. For a team
 * folder, only the link's creator is notified.
 */
export function uploadRecipients(tables: TableReader, linkId: number): readonly number[] {
  const link = tables.get(linkTable, [linkId]);
  const userIds = link === undefined ? [] : [locate(tables, link.entryId)?.ownerId ?? 0, link.userId];
  return [...new Set(userIds)].filter((id) => personOf(tables, id) !== undefined);
}
