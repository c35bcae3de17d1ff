import { FairQueue, HoldfastError, isHoldfastError, type ClientId, type ContactChannel } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import { FairSemaphore, linkAbort, type Clock, type LinkedAbort, type Timers } from "@holdfast/runtime";
import { retryDelayMs } from "./policy.ts";

/** A message to one person. */
export interface Message {
  readonly channel: ContactChannel;
  /** An e-mail address, or a telephone number such as +4915112345678. */
  readonly to: string;
  /** Not sent by SMS, so the text must be complete without it. */
  readonly subject: string;
  readonly text: string;
  /** Ms since 1970. Later the message is useless and is not sent any more. */
  readonly expiresAtMs: number;
}

/** Sends the messages of one channel. */
export interface MessageTransport {
  /**
   * Resolves when the other side has taken the message. Errors: unavailable (it may work later), precondition (it will
   * not, with the reason).
   */
  send(message: Message): Promise<void>;
  close(): void;
}

/** Sends messages to people. */
export interface Messages {
  /**
   * Takes a message and returns at once. It is sent in the background, and again if the other side can't take it now.
   * Never throws: what can't be sent is logged and counted, and kept in the outbox. `client` has caused the
   * message; clients take turns.
   */
  send(message: Message, client: ClientId): void;
  /**
   * Sends a message and waits for the answer. "kept": it is in the outbox, because nothing is set for its channel.
   * Errors: unavailable, precondition, both with the reason.
   */
  sendNow(message: Message): Promise<"sent" | "kept">;
  /** Whether messages of a channel leave the cluster. Otherwise they are kept in the outbox. */
  isSet(channel: ContactChannel): boolean;
  /** Gives up messages that are still waiting. */
  stop(): void;
}

export interface MessagesDeps {
  /** Of the channels that are set. */
  readonly transports: Partial<Readonly<Record<ContactChannel, MessageTransport>>>;
  /** Takes what has no transport, and what was refused for good. */
  readonly outbox: MessageTransport;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Beyond this number of waiting messages, the client with the most loses its newest one. */
export const waitingMessagesMax = 1000;
/** The number of connections to a mail server. More messages would queue there, without taking turns. */
const sendingMax = 5;

/** Implements `Messages` with a bounded queue in memory. */
export function createMessages({ transports, outbox, clock, timers, logger, metrics }: MessagesDeps): Messages {
  const stopping = new AbortController();
  const waiting = new FairQueue<LinkedAbort>({ perClientMax: waitingMessagesMax, totalMax: waitingMessagesMax });
  const newTurns = () =>
    new FairSemaphore({ runningMax: sendingMax, waiting: { perClientMax: Infinity, totalMax: Infinity } }, dropped);
  const turns = { email: newTurns(), sms: newTurns() };
  const count = (channel: ContactChannel, result: "sent" | "failed"): void =>
    metrics
      .counter({
        name: "holdfast_gateway_messages_total",
        help: "Messages to people by e-mail and SMS.",
        labels: { channel, result },
      })
      .add();

  const transportOf = ({ channel }: Message): MessageTransport => transports[channel] ?? outbox;
  const deliver = async (message: Message, client: ClientId, signal: AbortSignal): Promise<void> => {
    const send = () => (signal.aborted ? Promise.reject(dropped()) : transportOf(message).send(message));
    for (let failureCount = 1; ; failureCount++) {
      try {
        await turns[message.channel].run(client, send);
        return;
      } catch (thrown) {
        const delayMs = isHoldfastError(thrown, "unavailable") ? retryDelayMs(failureCount) : undefined;
        if (delayMs === undefined || clock.wallMs() + delayMs >= message.expiresAtMs) throw thrown;
        await timers.sleep(delayMs, signal);
      }
    }
  };

  return {
    send(message, client) {
      const { channel } = message;
      const failed = async (thrown: unknown): Promise<void> => {
        count(channel, "failed");
        // The other side's words are left out, because they can repeat the message, which may hold a code.
        const advice = "`holdfast admin test-message ADDRESS` says what is wrong.";
        logger.warn("gateway.message_not_sent", { channel, kind: kindOf(thrown), advice });
        // Wrong settings of the mail server must not keep out the administrator who could correct them.
        if (transportOf(message) !== outbox && clock.wallMs() < message.expiresAtMs) await outbox.send(message);
      };
      const place = linkAbort(stopping.signal);
      const lost = waiting.push(client, place);
      lost?.abort();
      if (lost === place) {
        place.release();
        count(channel, "failed");
        return logger.warn("gateway.message_not_sent", { channel, kind: "tooBusy" });
      }
      deliver(message, client, place.signal)
        .then(() => count(channel, "sent"), failed)
        .catch((thrown: unknown) => {
          if (!stopping.signal.aborted) logger.warn("gateway.message_not_kept", { channel, kind: kindOf(thrown) });
        })
        .finally(() => {
          waiting.delete(place);
          place.release();
        });
    },

    sendNow: async (message) => {
      const transport = transportOf(message);
      await transport.send(message);
      return transport === outbox ? "kept" : "sent";
    },

    isSet: (channel) => transports[channel] !== undefined,

    stop() {
      stopping.abort();
      for (const transport of [...Object.values(transports), outbox]) transport.close();
    },
  };
}

function dropped(): HoldfastError {
  return new HoldfastError("tooBusy", "Too many messages are waiting, so this one was not sent.");
}

function kindOf(thrown: unknown): string {
  return thrown instanceof HoldfastError ? thrown.kind : "internal";
}
