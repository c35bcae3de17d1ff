import type { AccessRequestService } from "@holdfast/proto/sharing/v1/access_requests";
import type { Handlers } from "../call.ts";

/** Handles requests for access. The masters check the caller's role. */
export const accessRequestHandlers: Handlers<typeof AccessRequestService> = {
  requestAccess: {
    requires: "writeAll",
    handle: (request, { execute }) => execute("requestAccess", request),
  },
  listAccessRequests: { requires: "writeAll", handle: (request, { query }) => query("listAccessRequests", request) },
  grantAccessRequest: {
    requires: "writeAll",
    handle: (request, { execute }) => execute("grantAccessRequest", request),
  },
  declineAccessRequest: {
    requires: "writeAll",
    handle: (request, { execute }) => execute("declineAccessRequest", request),
  },
};
