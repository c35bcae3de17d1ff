import { create } from "@bufbuild/protobuf";
import { dayMs, gatewayActor, isHoldfastError, systemClient, toHex } from "@holdfast/base";
import { ClaimEmailsSchema, ListDueEmailsRequestSchema } from "@holdfast/proto/master/v1/activity";
import type { JobDeps, JobResult, RunningJob } from "../jobs/worker.ts";
import { errorKindOf, type Messages } from "./messages.ts";
import { languageOfRecipient, notificationMessage } from "./wording.ts";

const retryMs = 30_000;
/**
 * The maximum number of notification e-mails that go to the outbox each day when no mail server is configured. The
 * limit stops them from displacing invitations and sign-in codes.
 */
const dailyKeptMax = 20;

interface NotificationEmailsDeps extends JobDeps {
  readonly messages: Messages;
  readonly gatewayName: string;
  /** The URL of the web app, without a trailing slash. */
  readonly pageUrl: string;
}

/**
 * Sends the notification e-mails that are due. A gateway first claims each e-mail from the masters, so that a
 * resumed job does not repeat it. E-mails are sent one at a time, which keeps the queue of `Messages` free for sign-in codes.
 */
export class NotificationEmails {
  readonly #deps: NotificationEmailsDeps;
  #keptAtMs: readonly number[] = [];

  constructor(deps: NotificationEmailsDeps) {
    this.#deps = deps;
  }

  /** Implements `JobWorker.run`. It claims and sends one batch of e-mails. */
  async sendDue({ signal }: RunningJob): Promise<JobResult> {
    const { masters, messages, clock, timers, random, logger, gatewayName, pageUrl } = this.#deps;
    const request = create(ListDueEmailsRequestSchema);
    const { emails, throughNumber } = await masters.queries.listDueEmails(request, { signal });
    if (emails.length === 0) return {};
    const hasMailServer = await messages.isSet("email");
    const value = create(ClaimEmailsSchema, { userIds: emails.map(({ userId }) => userId), throughNumber });
    const options = { requestId: toHex(random.bytes(16)), signal, actor: gatewayActor(gatewayName) };
    const { outcome } = await masters.execute({ case: "claimEmails", value }, options);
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
    return { hasFailed: isServerDown };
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
