import type { WebhookService } from "@holdfast/proto/webhooks/v1/webhooks";
import type { Handlers } from "../call.ts";

/**
 * Handles the destinations of webhooks. A destination receives the names of files, so changing one requires a recently
 * entered password.
 */
export const webhookHandlers: Handlers<typeof WebhookService> = {
  listDestinations: {
    requires: "administrator",
    handle: async (_request, { gateway }) => ({
      destinations: await gateway.webhooks.describe(),
    }),
  },
  setDestination: {
    requires: "confirmedAdministrator",
    handle: (request, { gateway, requester }) => gateway.webhooks.set(requester, request),
  },
  removeDestination: {
    requires: "confirmedAdministrator",
    handle: (request, { execute }) => execute("removeWebhookDestination", request),
  },
  testDestination: {
    requires: "administrator",
    handle: async ({ name }, { gateway }) => ({ error: await gateway.webhooks.test(name) }),
  },
  controlQueue: {
    requires: "confirmedAdministrator",
    handle: ({ name, action }, { execute }) => execute("controlWebhookQueue", { name, queueAction: action }),
  },
};
