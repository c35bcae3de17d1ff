import type { DomainEvent } from "../../kernel/events.ts";

/** The events of activity and notifications. */
export const activitySampleEvents: readonly DomainEvent[] = [
  {
    kind: "activityTidied",
    ownerId: 1,
    expired: [{ actorId: 1, number: 7 }],
    scrubbed: [{ actorId: 3, number: 2 }],
    isDone: true,
  },
  { kind: "notificationsRead", userId: 3, throughNumber: 1 },
  { kind: "notificationEmailsSet", userId: 3, wantsEmails: true },
  { kind: "groupEmailsQueued", groupId: 9, userIds: [1, 3], isDone: true },
  { kind: "emailsFellDue", userIds: [1, 3] },
  { kind: "emailsClaimed", userIds: [3], skippedUserIds: [1], throughNumber: 1 },
];
