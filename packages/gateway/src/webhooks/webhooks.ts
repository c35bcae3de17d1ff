import { create } from "@bufbuild/protobuf";
import { errorMessageOf, ignoringKinds, isHoldfastError, secondMs } from "@holdfast/base";
import { ListWebhookDestinationsRequestSchema, type ListedDestination } from "@holdfast/proto/master/v1/webhooks";
import type { ChangeFeed } from "../fs/feed/change-feed.ts";
import type { WebhookDeps } from "./deps.ts";
import type { Destinations } from "./destinations.ts";

const retryMs = 2 * secondMs;
/** After a failed delivery, a gateway lets the others claim that destination first, in case only it cannot reach it. */
const yieldMs = secondMs / 2;

/**
 * A gateway's part in webhooks (ADR 114). It claims a destination whenever the change feed says that one is due, and
 * sends to each destination independently. Everything else is loaded on first use.
 */
export class Webhooks {
  readonly #deps: WebhookDeps;
  readonly #senders = new Map<number, Promise<void>>();
  readonly #failedIds = new Set<number>();
  readonly #begun: Promise<void> | undefined;
  #checking: Promise<void> | undefined;
  #isCheckDue = false;

  constructor({ feed, ...deps }: WebhookDeps & { readonly feed: ChangeFeed }) {
    this.#deps = deps;
    if (deps.postWebhook === undefined) return;
    feed.listen(({ isReset, changes }) => {
      if (isReset || changes.some(({ change }) => change.case === "webhooks")) this.#wake();
    });
    this.#begun = feed.whenReady(deps.signal).then(() => this.#wake(), ignoringKinds("cancelled", "unavailable"));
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

  /** Resolves when all senders have stopped. Abort the signal first. */
  async stopped(): Promise<void> {
    await this.#begun;
    await this.#checking;
    await Promise.all(this.#senders.values());
  }

  async #list(): Promise<readonly ListedDestination[]> {
    const { masters, signal } = this.#deps;
    const listing = masters.queries.listWebhookDestinations(create(ListWebhookDestinationsRequestSchema), { signal });
    return (await listing).destinations;
  }

  #wake(): void {
    this.#isCheckDue = true;
    if (!this.#deps.signal.aborted) this.#checking ??= this.#check();
  }

  async #check(): Promise<void> {
    do {
      this.#isCheckDue = false;
      try {
        for (const { stored, isDue } of await this.#list()) {
          if (!isDue || stored === undefined || this.#senders.has(stored.destinationId)) continue;
          this.#senders.set(stored.destinationId, this.#send(stored.destinationId));
        }
      } catch (thrown) {
        await this.#postpone(thrown);
        this.#isCheckDue = true;
      }
    } while (this.#isCheckDue && !this.#deps.signal.aborted);
    this.#checking = undefined;
  }

  async #send(destinationId: number): Promise<void> {
    const { timers, signal } = this.#deps;
    try {
      const { sendQueue } = await import("./sender.ts");
      if (this.#failedIds.delete(destinationId)) await timers.sleep(yieldMs, signal);
      if (!(await sendQueue(this.#deps, destinationId))) this.#failedIds.add(destinationId);
    } catch (thrown) {
      if (!isHoldfastError(thrown, "versionConflict")) await this.#postpone(thrown);
    }
    this.#senders.delete(destinationId);
    // The destination may have fallen due again while this sender was still listed.
    this.#wake();
  }

  async #postpone(thrown: unknown): Promise<void> {
    const { timers, logger, signal } = this.#deps;
    if (signal.aborted) return;
    logger[isHoldfastError(thrown) ? "info" : "error"]("gateway.webhooks_postponed", {
      reason: errorMessageOf(thrown),
    });
    await timers.sleep(retryMs, signal).catch(ignoringKinds("cancelled"));
  }
}
