import { ListNotificationsResponseSchema } from "@holdfast/proto/master/v1/master";
import { messageOf } from "@holdfast/proto/plain";
import {
  defineCommand,
  defineController,
  defineEvent,
  defineQuery,
  unannounced,
  type FeedChange,
} from "../../kernel/feature.ts";
import { profileName } from "../../kernel/groups.ts";
import { decided, unchanged } from "../../kernel/refusals.ts";
import { permittedByGateway, wholeAccount } from "../../kernel/resources.ts";
import { userName, usersTable } from "../../kernel/users.ts";
import { earliestTimeMs } from "../../store/time-key.ts";
import { counted } from "../activity/sentences.ts";
import {
  decideClaimEmails,
  decideDueEmails,
  evolveEmailsClaimed,
  evolveEmailsFellDue,
  evolveGroupEmailsQueued,
  listDueEmails,
} from "./emails.ts";
import { notificationsFor, storedFor } from "./inbox.ts";
import { changeRecipient, recipientOf, waitingEmailsSet } from "./state.ts";

/** What people are told, in the page and by e-mail (ADR 49). `notifyOfEvent` writes it for the events of other features. */
export const notificationsFeature = [
  defineCommand("markNotificationsRead", {
    since: "sharing",
    onFullDisk: "allow",
    identify: ({ throughNumber }) => [throughNumber],
    access: () => ({ account: wholeAccount }),
    decide(tables, command, { account: { userId } }) {
      // What comes later must be unread.
      const throughNumber = Math.min(command.throughNumber, storedFor(tables, userId)[0]?.number ?? 0);
      if (throughNumber <= recipientOf(tables, userId).readThroughNumber) return unchanged;
      return decided({ kind: "notificationsRead", userId, throughNumber });
    },
  }),
  defineCommand("setNotificationEmails", {
    since: "sharing",
    onFullDisk: "allow",
    identify: ({ wantsEmails }) => [wantsEmails],
    access: () => ({ account: wholeAccount }),
    decide(tables, { wantsEmails }, { account: { userId } }) {
      const isRemoved = tables.get(usersTable, [userId]) === undefined;
      if (isRemoved || recipientOf(tables, userId).refusesEmails !== wantsEmails) return unchanged;
      return decided({ kind: "notificationEmailsSet", userId, wantsEmails });
    },
  }),
  defineCommand("claimEmails", {
    since: "sharing",
    onFullDisk: "allow",
    identify: ({ userIds, throughNumber }) => [userIds, throughNumber],
    access: permittedByGateway,
    decide: decideClaimEmails,
  }),

  defineEvent("notificationsRead", {
    ...unannounced,
    since: "sharing",
    evolve: (tables, { userId, throughNumber }) =>
      changeRecipient(tables, userId, { readThroughNumber: throughNumber }),
    describe: ({ userId }, tables) => `${userName(tables, userId)} read their notifications`,
    changes: changesOfInbox,
  }),
  defineEvent("notificationEmailsSet", {
    ...unannounced,
    since: "sharing",
    evolve: (tables, { userId, wantsEmails }) => changeRecipient(tables, userId, { refusesEmails: !wantsEmails }),
    describe: ({ userId, wantsEmails }, tables) =>
      `${userName(tables, userId)} turned notifications by e-mail ${wantsEmails ? "on" : "off"}`,
    changes: changesOfInbox,
  }),
  defineEvent("groupEmailsQueued", {
    ...unannounced,
    since: "sharing",
    evolve: evolveGroupEmailsQueued,
    describe: ({ groupId, userIds }, tables) =>
      `E-mails queued for ${counted(userIds.length, "member")} of ${profileName(tables, groupId)}`,
  }),
  defineEvent("emailsFellDue", {
    ...unannounced,
    since: "sharing",
    evolve: evolveEmailsFellDue,
    describe: ({ userIds }) => `${counted(userIds.length, "e-mail")} with notifications fell due`,
    changes: () => [{ kind: "personalList", userId: 0, list: "dueEmails" }],
  }),
  defineEvent("emailsClaimed", {
    ...unannounced,
    since: "sharing",
    evolve: evolveEmailsClaimed,
    describe: ({ userIds }) => `A gateway took ${counted(userIds.length, "e-mail")} with notifications for sending`,
  }),

  defineQuery("listNotifications", {
    access: () => ({ account: wholeAccount }),
    answer: (tables, _request, { account: { userId } }) =>
      messageOf(ListNotificationsResponseSchema, {
        notifications: notificationsFor(tables, userId),
        wantsEmails: !recipientOf(tables, userId).refusesEmails,
      }),
    files: "none",
  }),
  defineQuery("listDueEmails", { access: permittedByGateway, answer: listDueEmails, files: "none" }),

  defineController("notification-emails", {
    interval: "purgeIntervalMs",
    dueAtMs: (tables) => earliestTimeMs(tables, waitingEmailsSet),
    decide: (tables, { atMs }) => decideDueEmails(tables, atMs),
  }),
];

function changesOfInbox({ userId }: { readonly userId: number }): FeedChange[] {
  return [{ kind: "personalList", userId, list: "notifications" }];
}
