import { defineCommand } from "../../command.ts";
import { formatTime, isoTime, withOwnCommands } from "../../output.ts";
import { openSession } from "../../session.ts";
import { withRetries } from "../../transfer/retry.ts";
import { anyText } from "../../values.ts";

export const adminOutbox = defineCommand({
  name: "admin outbox",
  summary: "show messages that could not be sent",
  details:
    "If e-mail or SMS is not set up, messages with sign-in codes and links are kept in this outbox instead of being sent.",
  examples: ["holdfast admin outbox"],
  async run(_given, { output }) {
    const session = await openSession();
    const { messages } = await withRetries(() => session.admin.listOutbox({ withTexts: true }));
    output.document({
      messages: messages.map(({ atMs, channel, to, text }) => ({ at: isoTime(atMs), channel, to, text })),
    });
    if (messages.length === 0) return output.line("The outbox is empty.");
    for (const { atMs, to, text, purpose } of messages)
      output.line(`${formatTime(atMs)}  ${purpose || "Message"} for ${to}\n${text.trim()}\n`);
  },
});

export const adminTestMessage = defineCommand({
  name: "admin test-message",
  summary: "send an e-mail or SMS to test the settings",
  arguments: { address: { value: anyText(), help: "an e-mail address or a phone number" } },
  examples: ["holdfast admin test-message ada@example.org"],
  async run({ address }, { output }) {
    const session = await openSession();
    const { isKept } = await session.admin.sendTestMessage({ address });
    output.document({ address, isSent: !isKept });
    output.line(
      isKept
        ? withOwnCommands(
            "Sending is not set up for this kind of message, or is suspended, so it was put in the outbox (holdfast admin outbox). See /help/administration/set-up-email in the web app.",
          )
        : `The message to ${address} was accepted for delivery.`,
    );
  },
});
