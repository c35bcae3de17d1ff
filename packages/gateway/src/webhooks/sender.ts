/** Sends the events of one destination, under a lease from the leader. */
import { create } from "@bufbuild/protobuf";
import { gatewayActor, must, secondMs } from "@holdfast/base";
import {
  ClaimWebhookQueueSchema,
  ListWebhookEventsRequestSchema,
  ReportWebhookDeliverySchema,
  type ListWebhookEventsResponse,
  type QueuePosition,
} from "@holdfast/proto/master/v1/webhooks";
import type { CommandCase } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import type { WebhookDeps } from "./deps.ts";
import { openEndpoint } from "./endpoint.ts";
import { messageOf, sendMessage } from "./message.ts";

/**
 * No request starts later than this after the lease was asked for or renewed. Together with the time limit of a request,
 * this stays well within the lease of 30 seconds, so two gateways do not send at once. It also limits how long a change
 * of access takes to reach the sender.
 */
const sendingMsMax = 5 * secondMs;
/** How long a stopping gateway tries to hand its lease back. */
const lastReportMsMax = 2 * secondMs;

interface Progress {
  readonly position: QueuePosition | undefined;
  readonly error: string;
  readonly isLast: boolean;
}

/**
 * Claims a destination's queue, and sends its events one at a time until none are left, one fails or the gateway stops.
 * Returns false if a delivery failed. Errors: versionConflict (another gateway has the lease), unavailable, cancelled.
 */
export async function sendQueue(deps: WebhookDeps, destinationId: number): Promise<boolean> {
  const { masters, clock, random, signal } = deps;
  if (signal.aborted) return true;
  const lease = { destinationId, leaseId: newRequestId(random) };
  let renewedAtMs = clock.monotonicMs();
  await execute(deps, { case: "claimWebhookQueue", value: create(ClaimWebhookQueueSchema, lease) });
  for (;;) {
    const page = await masters.queries.listWebhookEvents(create(ListWebhookEventsRequestSchema, lease), { signal });
    const progress = await sendPage(deps, page, renewedAtMs + sendingMsMax);
    renewedAtMs = clock.monotonicMs();
    const value = create(ReportWebhookDeliverySchema, { ...lease, ...progress });
    await execute(deps, { case: "reportWebhookDelivery", value });
    if (progress.isLast) return progress.error === "";
  }
}

async function sendPage(deps: WebhookDeps, page: ListWebhookEventsResponse, untilMs: number): Promise<Progress> {
  const { encryptor, clock, metrics, signal } = deps;
  const endpoint = await openEndpoint(encryptor, must(page.destination, "a page names its destination"), signal);
  let position: QueuePosition | undefined;
  for (const event of page.events) {
    if (signal.aborted || clock.monotonicMs() > untilMs) return { position, error: "", isLast: signal.aborted };
    const error = await sendMessage(deps, endpoint, messageOf(event));
    const labels = { status: error === "" ? "delivered" : "failed" };
    metrics
      .counter({ name: "holdfast_webhook_requests_total", help: "Webhook requests of this gateway.", labels })
      .add(1);
    // A request that the gateway's own stop has interrupted says nothing about the destination.
    if (error !== "") return { position, error: signal.aborted ? "" : error, isLast: true };
    position = event.end;
  }
  return { position: page.end, error: "", isLast: page.isLast || signal.aborted };
}

/** Executes a command. It continues briefly after the gateway has begun to stop, so that the next sender need not wait. */
async function execute({ masters, timers, random, gatewayName, signal }: WebhookDeps, command: CommandCase) {
  using cleanup = new DisposableStack();
  const ending = new AbortController();
  const endSoon = (): void => {
    const timer = timers.after(lastReportMsMax, () => ending.abort());
    cleanup.defer(() => timer.cancel());
  };
  if (signal.aborted) endSoon();
  signal.addEventListener("abort", endSoon);
  cleanup.defer(() => signal.removeEventListener("abort", endSoon));
  const options = { requestId: newRequestId(random), signal: ending.signal, actor: gatewayActor(gatewayName) };
  await masters.execute(command, options);
}
