import type { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import type { Handlers } from "./call.ts";

/** Handles activity and notifications. The masters decide which records the caller may see. */
export const activityHandlers: Handlers<typeof ActivityService> = {
  listActivity: { requires: "read", handle: (request, { query }) => query("listActivity", request) },
  listNotifications: {
    requires: "readAll",
    async handle(_request, { query, gateway }) {
      const { notifications, wantsEmails } = await query("listNotifications", {});
      return { notifications, wantsEmails, canSendEmails: gateway.messages.isSet("email") };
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
