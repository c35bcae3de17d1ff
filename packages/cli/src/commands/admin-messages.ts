import { defineCommand } from "../command.ts";
import { formatTime, isoTime } from "../output.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { anyText } from "../values.ts";

export const adminOutbox = defineCommand({
  name: "admin outbox",
  summary: "show messages that could not be sent",
  details: "They hold codes and links for people, and wait here while no way to send e-mail or SMS is set.",
  examples: ["holdfast admin outbox"],
  async run(_given, { output }) {
    const session = await openSession();
    const { messages } = await withRetries(() => session.admin.listOutbox({ withTexts: true }));
    output.document({
      messages: messages.map(({ atMs, channel, to, text }) => ({ at: isoTime(atMs), channel, to, text })),
    });
    if (messages.length === 0) return output.line("Nothing is waiting in the outbox.");
    for (const { atMs, to, text } of messages) output.line(`${formatTime(atMs)}  ${to}\n${text.trim()}\n`);
  },
});

export const adminTestMessage = defineCommand({
  name: "admin test-message",
  summary: "send an e-mail or an SMS, to try the settings",
  arguments: { address: { value: anyText(), help: "an e-mail address or a phone number" } },
  examples: ["holdfast admin test-message ada@example.org"],
  async run({ address }, { output }) {
    const session = await openSession();
    const { isKept } = await session.admin.sendTestMessage({ address });
    output.document({ address, isSent: !isKept });
    output.line(
      isKept
        ? "No way to send this is set (docs/administration/set-up-email.md), so the message is in the outbox: holdfast admin outbox"
        : `The message to ${address} was taken.`,
    );
  },
});
