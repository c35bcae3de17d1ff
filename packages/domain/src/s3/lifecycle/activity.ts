/** The activity and notifications of lifecycle rules. The deletions themselves have the usual activity. */
import { phrase, roles } from "@holdfast/base";
import type { ActivityRule } from "../../kernel/activity.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { NotificationRule } from "../../kernel/notifications.ts";
import { actionOn } from "../../activity/log/actions.ts";
import { ownersOfEntry } from "../../activity/notifications/recipients.ts";

type SetEvent = EventOf<"lifecycleSet">;

/** The activity for setting and for removing the rules of a folder. */
export const ruleActivity: readonly ActivityRule<SetEvent>[] = [
  {
    kind: {
      name: "lifecycleSet",
      grouping: "repeats",
      sentence: ({ items }) => phrase("set lifecycle rules for {items}", { items }),
    },
    action: ({ entryId, configuration }, tables) => (configuration.length > 0 ? actionOn(tables, entryId) : undefined),
  },
  {
    kind: {
      name: "lifecycleRemoved",
      grouping: "repeats",
      sentence: ({ items }) => phrase("removed the lifecycle rules of {items}", { items }),
    },
    action: ({ entryId, configuration }, tables) => (configuration.length > 0 ? undefined : actionOn(tables, entryId)),
  },
];

/** The activity for older versions that rules have deleted. */
export const oldVersionsActivity: ActivityRule<EventOf<"oldVersionsExpired">> = {
  kind: {
    name: "oldVersionsExpired",
    grouping: "repeats",
    sentence: ({ items }) => phrase("deleted old versions in {items}", { items }),
  },
  action: ({ entryId }, tables) => actionOn(tables, entryId),
};

/**
 * Owners are notified even if the rules came from their own account. Somebody else may have their S3 key, and the rules
 * stay in force when that key is revoked.
 */
export const ruleNotification: NotificationRule<SetEvent> = {
  kind: {
    name: "lifecycleSet",
    roleMin: roles.owner,
    notifiesActor: true,
    sentence: ({ item }) => phrase("set lifecycle rules that delete files in {item} automatically", { item }),
  },
  notice: ({ entryId, configuration }, tables) =>
    configuration.length > 0 ? { recipientIds: ownersOfEntry(tables, entryId), entryId } : undefined,
};
