import { create } from "@bufbuild/protobuf";
import {
  alertsQueueId,
  dayMs,
  gatewayActor,
  ignoringKinds,
  isHoldfastError,
  systemClient,
  toHex,
} from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { ClaimEmailsSchema, ListDueEmailsRequestSchema } from "@holdfast/proto/master/v1/activity";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Masters } from "../fs/ports.ts";
import { errorKindOf, type Messages } from "./messages.ts";
import { languageOfRecipient, notificationMessage } from "./wording.ts";

const retryMs = 30_000;
/**
 * The maximum number of notification e-mails that go to the outbox each day when no mail server is configured. The
 * limit stops them from displacing invitations and sign-in codes.
 */
const dailyKeptMax = 20;

export interface NotificationEmailsDeps {
  readonly masters: Masters;
  readonly messages: Messages;
  readonly alerts: { sendUnsent(): Promise<void> };
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly gatewayName: string;
  /** The URL of the web app, without a trailing slash. */
  readonly pageUrl: string;
  /** Aborting the signal stops the sending. */
  readonly signal: AbortSignal;
}

/**
 * Sends the notification e-mails that are due. A gateway first claims each e-mail from the masters, so that no
 * other gateway sends it too. E-mails are sent one at a time, which keeps the queue of `Messages` free for sign-in codes.
 */
export class NotificationEmails {
  readonly #deps: NotificationEmailsDeps;
  #running: Promise<void> | undefined;
  #isCheckDue = false;
  #hasChecked = false;
  #keptAtMs: readonly number[] = [];

  constructor(deps: NotificationEmailsDeps) {
    this.#deps = deps;
  }

  /**
   * Handles a message from the change feed. The first message and every feed reset also trigger a check for due
   * e-mails, because e-mails may have become due while the gateway was not listening.
   */
  onChange({ isReset, changes }: WatchResponse): void {
    const isDue = changes.some(({ change }) => change.case === "personalList" && change.value.list === "dueEmails");
    if (!isDue && !isReset && this.#hasChecked) return;
    this.#hasChecked = true;
    this.#isCheckDue = true;
    this.#running ??= this.#run();
  }

  /** Resolves when sending has stopped. Abort the signal first. */
  async stopped(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    const { timers, logger, signal } = this.#deps;
    do {
      this.#isCheckDue = false;
      try {
        if (await this.#sendNext()) this.#isCheckDue = true;
      } catch (thrown) {
        if (signal.aborted) break;
        logger.info("gateway.emails_postponed", { kind: errorKindOf(thrown) });
        // Only transient errors are retried.
        if (!isHoldfastError(thrown, "unavailable", "tooBusy", "notLeader", "deadline")) continue;
        this.#isCheckDue = true;
        await timers.sleep(retryMs, signal).catch(ignoringKinds("cancelled"));
      }
    } while (this.#isCheckDue && !signal.aborted);
    this.#running = undefined;
  }

  /** Claims and sends one batch of e-mails. Returns whether any were due. */
  async #sendNext(): Promise<boolean> {
    const { masters, messages, clock, timers, random, logger, gatewayName, pageUrl, signal } = this.#deps;
    const request = create(ListDueEmailsRequestSchema);
    const { emails, throughNumber } = await masters.queries.listDueEmails(request, { signal });
    if (emails.length === 0) return false;
    const hasMailServer = await messages.isSet("email");
    const value = create(ClaimEmailsSchema, { userIds: emails.map(({ userId }) => userId), throughNumber });
    const options = { requestId: toHex(random.bytes(16)), signal, actor: gatewayActor(gatewayName) };
    const { outcome } = await masters.execute({ case: "claimEmails", value }, options);
    if (outcome?.claimedUserIds.includes(BigInt(alertsQueueId)) === true) await this.#deps.alerts.sendUnsent();
    let isServerDown = false;
    for (const { userId, address, notifications, ...recipient } of emails) {
      const isClaimed = outcome?.claimedUserIds.includes(userId) === true;
      if (!isClaimed || notifications.length === 0) continue;
      if (!hasMailServer && !this.#tryReserveOutboxRoom()) continue;
      const wording = notificationMessage(notifications, pageUrl, languageOfRecipient(recipient));
      const message = { ...wording, to: address, expiresAtMs: clock.wallMs() + dayMs };
      try {
        if (!isServerDown) await messages.sendNow(message);
      } catch (thrown) {
        isServerDown = isHoldfastError(thrown, "unavailable");
        if (!isServerDown) logger.warn("gateway.message_not_sent", { channel: "email", kind: errorKindOf(thrown) });
      }
      // The e-mail is already claimed, so it goes to the queue, which retries it.
      if (isServerDown) messages.send(message, systemClient);
    }
    if (isServerDown) await timers.sleep(retryMs, signal);
    return true;
  }

  /** Counts an e-mail for the outbox against `dailyKeptMax`. Returns false if the limit has been reached. */
  #tryReserveOutboxRoom(): boolean {
    const { clock } = this.#deps;
    const kept = this.#keptAtMs.filter((atMs) => clock.wallMs() - atMs < dayMs);
    if (kept.length >= dailyKeptMax) return false;
    this.#keptAtMs = [...kept, clock.wallMs()];
    return true;
  }
}
