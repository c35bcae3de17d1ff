import type { Metrics } from "@holdfast/observability";
import type { Encryptor } from "../auth/secrets/encryptor.ts";
import type { JobDeps } from "../jobs/worker.ts";

export interface WebhookRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Sends a POST request without following redirects, and returns the HTTP status. It rejects if there is no response. */
export type PostWebhook = (request: WebhookRequest, signal: AbortSignal) => Promise<number>;

export interface WebhookDeps extends JobDeps {
  readonly gatewayName: string;
  readonly encryptor: Encryptor;
  /** Undefined if this gateway sends no webhooks, as in the simulator. */
  readonly postWebhook?: PostWebhook | undefined;
  readonly metrics: Metrics;
}
