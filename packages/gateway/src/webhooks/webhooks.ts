import { create } from "@bufbuild/protobuf";
import { ListWebhookDestinationsRequestSchema, type ListedDestination } from "@holdfast/proto/master/v1/webhooks";
import type { WebhookDeps } from "./deps.ts";
import type { Destinations } from "./destinations.ts";

/** Manages the destinations of webhooks (ADR 114). The code is loaded on first use. */
export class Webhooks {
  readonly #deps: WebhookDeps;

  constructor(deps: WebhookDeps) {
    this.#deps = deps;
  }

  /** Reads the destinations. Errors: unavailable. */
  async destinations(): Promise<Destinations> {
    return new (await import("./destinations.ts")).Destinations(this.#deps, await this.#list());
  }

  /** Encrypts the endpoints of all destinations with the newest key. */
  async reencrypt(): Promise<void> {
    if (this.#deps.postWebhook === undefined || (await this.#list()).length === 0) return;
    await (await this.destinations()).reencrypt();
  }

  async #list(): Promise<readonly ListedDestination[]> {
    const { masters, signal } = this.#deps;
    const listing = masters.queries.listWebhookDestinations(create(ListWebhookDestinationsRequestSchema), { signal });
    return (await listing).destinations;
  }
}
