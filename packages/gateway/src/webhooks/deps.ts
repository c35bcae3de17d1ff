import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Encryptor } from "../auth/secrets/encryptor.ts";
import type { Masters } from "../fs/ports.ts";

export interface WebhookRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Sends a POST request without following redirects, and returns the HTTP status. It rejects if there is no response. */
export type PostWebhook = (request: WebhookRequest, signal: AbortSignal) => Promise<number>;

export interface WebhookDeps {
  readonly gatewayName: string;
  readonly masters: Masters;
  readonly encryptor: Encryptor;
  /** Undefined if this gateway sends no webhooks, as in the simulator. */
  readonly postWebhook?: PostWebhook | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Aborts when the gateway stops. */
  readonly signal: AbortSignal;
}
