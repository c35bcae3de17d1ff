/** The client for the destinations of webhooks, and the state that their page shows. */
import { createClient } from "@connectrpc/connect";
import { secondMs } from "@holdfast/base";
import { WebhookService } from "@holdfast/proto/webhooks/v1/webhooks";
import { useQuery } from "../../../lib/query.ts";
import { translated, transport } from "../../../lib/rpc.ts";

export const webhooks = translated(createClient(WebhookService, transport));

export const destinationsKey = ["admin", "webhook destinations"];

/** Loads the destinations, and keeps their backlogs up to date. */
export function useDestinations() {
  return useQuery({
    queryKey: destinationsKey,
    queryFn: ({ signal }) => webhooks.listDestinations({}, { signal }),
    refetchInterval: 3 * secondMs,
  });
}
