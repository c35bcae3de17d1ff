import { create } from "@bufbuild/protobuf";
import { ignoringKinds, isHoldfastError, must, systemClient, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { ClaimEmailsSchema, ListDueEmailsRequestSchema, type Notification } from "@holdfast/proto/master/v1/activity";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Masters } from "../fs/ports.ts";
import type { Message, Messages } from "./messages.ts";

const dayMs = 86_400_000;
const retryMs = 30_000;
const listedMax = 20;
/** Without a mail server they go to the outbox, where they must not push out invitations and codes. */
const dailyKeptMax = 20;

export interface NotificationEmailsDeps {
  readonly masters: Masters;
  readonly messages: Messages;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly gatewayName: string;
  /** The Drive's address, without a slash at its end. */
  readonly pageUrl: string;
  /** Ends the work. */
  readonly signal: AbortSignal;
}

/**
 * Sends the e-mails with notifications that the masters give to this gateway. Each is claimed first, so it is sent at most
 * once. They go one after another, and leave the queue of `Messages` to codes for signing in.
 */
export class NotificationEmails {
  readonly #deps: NotificationEmailsDeps;
  #running: Promise<void> | undefined;
  #isWanted = false;
  #hasLooked = false;
  #keptAtMs: readonly number[] = [];

  constructor(deps: NotificationEmailsDeps) {
    this.#deps = deps;
  }

  /** Takes every message of the change feed. Some may have fallen due before the first, or during a gap. */
  onChange({ isReset, changes }: WatchResponse): void {
    const isDue = changes.some(({ change }) => change.case === "personalList" && change.value.list === "dueEmails");
    if (!isDue && !isReset && this.#hasLooked) return;
    this.#hasLooked = true;
    this.#isWanted = true;
    this.#running ??= this.#run();
  }

  /** Settles when the work has ended, after the signal has aborted. */
  async stopped(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    const { timers, logger, signal } = this.#deps;
    do {
      this.#isWanted = false;
      try {
        if (await this.#sendNext()) this.#isWanted = true;
      } catch (thrown) {
        if (signal.aborted) break;
        logger.info("gateway.emails_postponed", { kind: isHoldfastError(thrown) ? thrown.kind : "internal" });
        // Only transient errors are retried.
        if (!isHoldfastError(thrown, "unavailable", "tooBusy", "notLeader", "deadline")) continue;
        this.#isWanted = true;
        await timers.sleep(retryMs, signal).catch(ignoringKinds("cancelled"));
      }
    } while (this.#isWanted && !signal.aborted);
    this.#running = undefined;
  }

  /** Returns whether any were due. */
  async #sendNext(): Promise<boolean> {
    const { masters, messages, clock, timers, random, gatewayName, pageUrl, signal } = this.#deps;
    const { emails, throughNumber } = await masters.queries.listDueEmails(create(ListDueEmailsRequestSchema), {
      signal,
    });
    if (emails.length === 0) return false;
    const value = create(ClaimEmailsSchema, { userIds: emails.map(({ userId }) => userId), throughNumber });
    const options = { requestId: toHex(random.bytes(16)), signal, actor: `gateway:${gatewayName}` };
    const { outcome } = await masters.execute({ case: "claimEmails", value }, options);
    let isFailing = false;
    for (const { userId, address, notifications } of emails) {
      if (outcome?.claimedUserIds.includes(userId) !== true || notifications.length === 0 || !this.#takeRoom())
        continue;
      const expiresAtMs = clock.wallMs() + dayMs;
      const message = { ...notificationMessage(notifications, pageUrl), to: address, expiresAtMs };
      // `send` tries again later.
      if (isFailing) messages.send(message, systemClient);
      else
        await messages.sendNow(message).catch((thrown: unknown) => {
          isFailing = isHoldfastError(thrown, "unavailable");
          if (isFailing) messages.send(message, systemClient);
          else this.#deps.logger.warn("gateway.message_not_sent", { channel: "email", kind: "precondition" });
        });
    }
    if (isFailing) await timers.sleep(retryMs, signal);
    return true;
  }

  #takeRoom(): boolean {
    const { messages, clock } = this.#deps;
    if (messages.isSet("email")) return true;
    const kept = this.#keptAtMs.filter((atMs) => clock.wallMs() - atMs < dayMs);
    if (kept.length >= dailyKeptMax) return false;
    this.#keptAtMs = [...kept, clock.wallMs()];
    return true;
  }
}

/** The e-mail for one or more notifications, as plain text. No name can begin a line or a header in it. */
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
