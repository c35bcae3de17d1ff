import type { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import type { Handlers } from "./call.ts";

/** Activity and notifications. The masters judge every line. */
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
