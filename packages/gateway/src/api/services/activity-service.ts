import type { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { translateSentence } from "../../messages/translate-sentence.ts";
import type { Handlers } from "../call.ts";

/** Handles activity and notifications. The masters decide which records the caller may see. */
export const activityHandlers: Handlers<typeof ActivityService> = {
  listActivity: {
    requires: "read",
    async handle(request, { query, language }) {
      const { lines, hasMore } = await query("listActivity", request);
      return { lines: lines.map((line) => translateSentence(line, language)), hasMore };
    },
  },
  getLastAction: { requires: "person", handle: (request, { query }) => query("getLastAction", request) },
  listNotifications: {
    requires: "readAll",
    async handle(_request, { query, gateway, language }) {
      const { notifications, wantsEmails, openProblemCount } = await query("listNotifications", {});
      return {
        notifications: notifications.map((notification) => translateSentence(notification, language)),
        wantsEmails,
        openProblemCount,
        canSendEmails: await gateway.messages.isSet("email"),
      };
    },
  },
  markNotificationsRead: {
    requires: "writeAll",
    handle: (request, { execute }) => execute("markNotificationsRead", request),
  },
  setNotificationEmails: {
    requires: "person",
    handle: (request, { execute }) => execute("setNotificationEmails", request),
  },
};
