import { parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";
import { formatTime } from "../output.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

export const adminOutbox: Command = {
  usage: "admin outbox",
  summary: "messages with codes and links that could not be sent",
  async run(words, { output }) {
    parseWords(words, {}, { min: 0, max: 0, usage: adminOutbox.usage });
    const session = await openSession();
    const { messages } = await withRetries(() => session.admin.listOutbox({ withTexts: true }));
    output.document({
      messages: messages.map(({ atMs, channel, to, text }) => {
        return { at: new Date(Number(atMs)).toISOString(), channel, to, text };
      }),
    });
    if (messages.length === 0) return output.line("Nothing is waiting in the outbox.");
    for (const { atMs, to, text } of messages) output.line(`${formatTime(Number(atMs))}  ${to}\n${text.trim()}\n`);
  },
};

export const adminTestMessage: Command = {
  usage: "admin test-message ADDRESS",
  summary: "send an e-mail or an SMS, and say what the other side answered",
  async run(words, { output }) {
    const parsed = parseWords(words, {}, { min: 1, max: 1, usage: adminTestMessage.usage });
    const [address = ""] = parsed.positionals;
    const session = await openSession();
    const { isKept } = await session.admin.sendTestMessage({ address });
    output.document({ address, isSent: !isKept });
    output.line(
      isKept
        ? "No way to send this is set (docs/operations/messages.md), so the message is in the outbox: holdfast admin outbox"
        : `The message to ${address} was taken.`,
    );
  },
};
