import { create } from "@bufbuild/protobuf";
import { dayMs, ignoringKinds, isHoldfastError, must, systemClient, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { ClaimEmailsSchema, ListDueEmailsRequestSchema, type Notification } from "@holdfast/proto/master/v1/activity";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Masters } from "../fs/ports.ts";
import { errorKindOf, type Message, type Messages } from "./messages.ts";

const retryMs = 30_000;
const listedMax = 20;
/** Without a mail server, e-mails go to the outbox, where they must not displace invitations and codes. */
const dailyKeptMax = 20;

export interface NotificationEmailsDeps {
  readonly masters: Masters;
  readonly messages: Messages;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly gatewayName: string;
  /** The URL of the web app, without a trailing slash. */
  readonly pageUrl: string;
  /** Ends the work. */
  readonly signal: AbortSignal;
}

/**
 * Sends the notification e-mails that are due. Each is first claimed at the masters, so that at most one gateway sends
 * it. They are sent one at a time, which keeps the queue of `Messages` free for sign-in codes.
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
   * Handles a message of the change feed. E-mails may also have become due before the first message, or during a gap.
   */
  onChange({ isReset, changes }: WatchResponse): void {
    const isDue = changes.some(({ change }) => change.case === "personalList" && change.value.list === "dueEmails");
    if (!isDue && !isReset && this.#hasChecked) return;
    this.#hasChecked = true;
    this.#isCheckDue = true;
    this.#running ??= this.#run();
  }

  /** Settles when the work has ended, after the signal has aborted. */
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
    const value = create(ClaimEmailsSchema, { userIds: emails.map(({ userId }) => userId), throughNumber });
    const options = { requestId: toHex(random.bytes(16)), signal, actor: `gateway:${gatewayName}` };
    const { outcome } = await masters.execute({ case: "claimEmails", value }, options);
    let isServerDown = false;
    for (const { userId, address, notifications } of emails) {
      const isClaimed = outcome?.claimedUserIds.includes(userId) === true;
      if (!isClaimed || notifications.length === 0 || !this.#tryReserveOutboxRoom()) continue;
      const expiresAtMs = clock.wallMs() + dayMs;
      const message = { ...notificationMessage(notifications, pageUrl), to: address, expiresAtMs };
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

  /** Counts an e-mail against `dailyKeptMax` if it goes to the outbox. Returns false if the limit is reached. */
  #tryReserveOutboxRoom(): boolean {
    const { messages, clock } = this.#deps;
    if (messages.isSet("email")) return true;
    const kept = this.#keptAtMs.filter((atMs) => clock.wallMs() - atMs < dayMs);
    if (kept.length >= dailyKeptMax) return false;
    this.#keptAtMs = [...kept, clock.wallMs()];
    return true;
  }
}

/**
 * Returns the plain-text e-mail for one or more notifications. Line breaks in names are removed, to prevent injection.
 */
export function notificationMessage(
  notifications: readonly Notification[],
  pageUrl: string,
): Pick<Message, "channel" | "subject" | "text"> {
  const sentenceOf = ({ who, text }: Notification) =>
    `${who} ${text}`.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]+/gu, " ");
  const parts = notifications.slice(0, listedMax).map((one) => {
    if (one.kind === "accessSuspended") return `${sentenceOf(one)}:\n${pageUrl}/security`;
    const preview = one.folderId === one.entryId ? "" : `?preview=${one.entryId}`;
    return `${sentenceOf(one)}:\n${pageUrl}/f/${one.folderId}${preview}`;
  });
  if (notifications.length > listedMax) parts.push(`There is more:\n${pageUrl}/`);
  const first = sentenceOf(must(notifications[0], "an e-mail has a notification"));
  return {
    channel: "email",
    subject: notifications.length === 1 ? first : `${first}, and ${notifications.length - 1} more`,
    text: `${parts.join("\n\n")}\n\nTo get no such e-mails, open the bell at the top of ${pageUrl}/ and turn them off.\n`,
  };
}
