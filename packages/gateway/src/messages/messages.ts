import {
  FairQueue,
  HoldfastError,
  isHoldfastError,
  type ClientId,
  type ContactChannel,
  type ErrorKind,
} from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import { FairSemaphore, linkAbort, type Clock, type LinkedAbort, type Timers } from "@holdfast/runtime";
import { retryDelayMs } from "./policy.ts";

/** A message to one person. */
export interface Message {
  readonly channel: ContactChannel;
  /** An e-mail address, or a telephone number such as +4915112345678. */
  readonly to: string;
  /** An SMS has no subject, so the text must be complete without it. */
  readonly subject: string;
  readonly text: string;
  /** The Unix time after which the message is useless and is no longer retried. */
  readonly expiresAtMs: number;
}

/** Sends the messages of one channel. */
export interface MessageTransport {
  /**
   * Resolves when the server has accepted the message. Errors: unavailable (a retry may succeed), precondition (the
   * message was rejected permanently).
   */
  send(message: Message): Promise<void>;
  close(): void;
}

/** Sends messages to people. */
export interface Messages {
  /**
   * Queues a message and returns immediately. Temporary failures are retried. It never throws: a message that cannot be
   * sent is logged, counted and, unless the queue refused it, kept in the outbox. `client` is who caused the message;
   * clients take turns.
   */
  send(message: Message, client: ClientId): void;
  /**
   * Sends a message and waits for the result. Returns "kept" if it went to the outbox because its channel is not
   * configured. Errors: unavailable, precondition.
   */
  sendNow(message: Message): Promise<"sent" | "kept">;
  /** Whether messages of a channel leave the cluster. Otherwise they are kept in the outbox. */
  isSet(channel: ContactChannel): boolean;
  /** Gives up messages that are still waiting. */
  stop(): void;
}

export interface MessagesDeps {
  /** The transports of the configured channels. */
  readonly transports: Partial<Readonly<Record<ContactChannel, MessageTransport>>>;
  /** Receives the messages that have no transport, or that could not be sent. */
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
        // The server's answer is not logged, because it can quote the message, which may contain a code.
        const advice = "`holdfast admin test-message ADDRESS` says what is wrong.";
        logger.warn("gateway.message_not_sent", { channel, kind: errorKindOf(thrown), advice });
        // A misconfigured mail server must not lock out the administrator who could correct it.
        if (transportOf(message) !== outbox && clock.wallMs() < message.expiresAtMs) await outbox.send(message);
      };
      const place = linkAbort(stopping.signal);
      const evicted = waiting.push(client, place);
      evicted?.abort();
      if (evicted === place) {
        place.release();
        count(channel, "failed");
        return logger.warn("gateway.message_not_sent", { channel, kind: "tooBusy" });
      }
      deliver(message, client, place.signal)
        .then(() => count(channel, "sent"), failed)
        .catch((thrown: unknown) => {
          if (!stopping.signal.aborted) logger.warn("gateway.message_not_kept", { channel, kind: errorKindOf(thrown) });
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

/** Returns the kind of an error for the log, which must not contain its message. */
export function errorKindOf(thrown: unknown): ErrorKind {
  return thrown instanceof HoldfastError ? thrown.kind : "internal";
}
