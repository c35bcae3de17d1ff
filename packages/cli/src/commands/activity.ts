import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { defineCommand } from "../command.ts";
import { formatTime, isoTime, printable } from "../output.ts";
import { entryAt, remoteEntry } from "../remote-path.ts";
import { edgeClient, openSession } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { oneOf, wholeNumber } from "../values.ts";
import { noteWarnings } from "./accounts/warnings.ts";

function sentenceOf({ who, text }: { readonly who: string; readonly text: string }): string {
  return printable(`${who} ${text}`);
}

export const activity = defineCommand({
  name: "activity",
  summary: "show the activity of a file or folder, newest first",
  arguments: { path: { value: remoteEntry, help: "a file or a folder" } },
  options: { limit: { value: wholeNumber(1000), help: "the maximum number of lines to show (default: 50)" } },
  examples: ["holdfast activity /Projects"],
  async run({ path, limit = 50 }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const client = edgeClient(ActivityService, session.profile);
    const { lines, hasMore } = await withRetries(() => client.listActivity({ entryId, limit }, { signal }), signal);
    output.document({
      activity: lines.map((line) => ({
        at: isoTime(line.atMs),
        kind: line.kind,
        by: line.actorEmail,
        text: `${line.who} ${line.text}`,
        count: line.count,
        ...(line.entryId !== 0n && { entryId: String(line.entryId) }),
        ...(line.versionAtMs !== undefined && { versionAt: isoTime(line.versionAtMs) }),
      })),
      hasMore,
    });
    for (const line of lines) {
      const version = line.versionAtMs === undefined ? "" : ` (the version from ${formatTime(line.versionAtMs)})`;
      output.line(`${formatTime(line.atMs)}  ${sentenceOf(line)}${version}`);
    }
    if (lines.length === 0) output.line("No activity.");
    if (hasMore) output.line("There is older activity. Use --limit to show more.");
  },
});

export const notifications = defineCommand({
  name: "notifications",
  summary: "list your notifications; unread ones are marked with *",
  options: {
    read: { help: "mark all notifications as read" },
    email: { value: oneOf("on", "off"), help: "turn e-mail notifications on or off" },
  },
  examples: ["holdfast notifications --read", "holdfast notifications --email off"],
  async run({ read, email }, { output, signal }) {
    const { profile } = await openSession();
    const client = edgeClient(ActivityService, profile);
    if (email !== undefined) await sendChange(client.setNotificationEmails, { wantsEmails: email === "on" }, signal);
    const answer = await withRetries(() => client.listNotifications({}, { signal }), signal);
    const unread = answer.notifications.filter(({ isUnread }) => isUnread);
    const [newest] = unread;
    if (read && newest) await sendChange(client.markNotificationsRead, { throughNumber: newest.number }, signal);
    output.document({
      notifications: answer.notifications.map((one) => ({
        at: isoTime(one.atMs),
        kind: one.kind,
        text: `${one.who} ${one.text}`,
        path: one.path,
        entryId: String(one.entryId),
        isUnread: one.isUnread,
      })),
      unreadCount: unread.length,
      wantsEmails: answer.wantsEmails,
    });
    if (email !== undefined) return output.line(`E-mail notifications are ${email}.`);
    for (const one of answer.notifications)
      output.line(`${one.isUnread ? "*" : " "} ${formatTime(one.atMs)}  ${sentenceOf(one)}`);
    if (answer.notifications.length === 0) output.line("No notifications.");
    if (answer.notifications.some(({ kind }) => kind === "massChange")) await noteWarnings(profile, output);
  },
});
