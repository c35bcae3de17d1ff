import { HoldfastError } from "@holdfast/base";
import { CommentAuthorKind, type Comment, type CommentAuthor } from "@holdfast/proto/model/v1/comment";
import type { CommentPin, CommentThread } from "@holdfast/proto/model/v1/comment";
import { defineCommand, type Command } from "../../command.ts";
import { threadDocument } from "../../comment-document.ts";
import { UsageError } from "../../exit-code.ts";
import { formatDuration, formatTime } from "../../output.ts";
import { entryAt, remoteEntry } from "../../remote-path.ts";
import { openSession, type Session } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { anyText, wholeNumber, type Value } from "../../values.ts";

const point: Value<{ readonly x: number; readonly y: number }> = {
  name: "X,Y",
  parse(text) {
    const [x, y] = (/^(\d*\.?\d+),(\d*\.?\d+)$/.exec(text)?.slice(1) ?? []).map(Number);
    if (x === undefined || y === undefined || x > 1 || y > 1)
      throw new UsageError(`"${text}" is not a point. Use two fractions from 0 to 1, such as 0.5,0.25.`);
    return { x, y };
  },
};

/** Parses a time in a recording to milliseconds. */
const playingTime: Value<number> = {
  name: "TIME",
  parse(text) {
    if (!/^(\d{1,2}:){0,2}\d{1,6}(\.\d+)?$/.test(text))
      throw new UsageError(`"${text}" is not a time in a recording. Use seconds, or a time such as 1:05 or 1:02:03.5.`);
    return Math.round(1000 * text.split(":").reduce((seconds, part) => 60 * seconds + Number(part), 0));
  },
};

const fileArgument = { value: remoteEntry, help: "a file" } as const;
const textArgument = {
  value: anyText(),
  help: 'the comment; write "@" and an e-mail address to mention somebody',
} as const;
const threadArgument = { value: { ...wholeNumber(), name: "THREAD" }, help: 'a thread from "comment ls"' } as const;
const commentArgument = { value: { ...wholeNumber(), name: "COMMENT" }, help: 'a comment from "comment ls"' } as const;

export const commentAdd = defineCommand({
  name: "comment add",
  summary: "comment on a file",
  details:
    "The comment starts a new thread on the file's current version. You need the commenter role or a higher one.",
  arguments: { path: fileArgument, text: textArgument },
  options: {
    point: { value: point, help: "pin it to a point in an image or page, as fractions from the top left" },
    page: { value: wholeNumber(1_000_000), help: "pin it to a page of a document" },
    time: { value: playingTime, help: "pin it to a time in a video or audio file, such as 1:05" },
  },
  examples: [
    'holdfast comment add /Logo.png "Make this bigger" --point 0.5,0.25',
    'holdfast comment add /Offer.pdf "@jonna@example.org Is this right?" --page 2',
  ],
  async run({ path, text, point: at, page, time: timeMs }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const pin = (at ?? page ?? timeMs) === undefined ? undefined : { ...at, page, timeMs };
    const request = { entryId, text, pin, mentionedUserIds: await mentionedIn(session, entryId, text) };
    const { commentId } = await sendChange(session.comments.addComment, request, signal);
    output.document({ path, entryId: String(entryId), threadId: String(commentId), commentId: String(commentId) });
    output.line(`Started thread ${commentId} on ${path}.`);
  },
});

export const commentReply = defineCommand({
  name: "comment reply",
  summary: "reply to a thread",
  details: "A reply reopens a resolved thread. If a visitor started the thread, that link's visitors see your reply.",
  arguments: { path: fileArgument, thread: threadArgument, text: textArgument },
  examples: ['holdfast comment reply /Logo.png 12 "Done"'],
  async run({ path, thread, text }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const mentionedUserIds = await mentionedIn(session, entryId, text);
    const request = { entryId, threadId: BigInt(thread), text, mentionedUserIds };
    const { commentId } = await sendChange(session.comments.addComment, request, signal);
    output.document({ path, entryId: String(entryId), threadId: String(thread), commentId: String(commentId) });
    output.line(`Added comment ${commentId} to thread ${thread}.`);
  },
});

export const commentEdit = defineCommand({
  name: "comment edit",
  summary: "replace the text of one of your comments",
  arguments: { path: fileArgument, comment: commentArgument, text: textArgument },
  examples: ['holdfast comment edit /Logo.png 12 "Make this much bigger"'],
  async run({ path, comment, text }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const mentionedUserIds = await mentionedIn(session, entryId, text);
    await sendChange(
      session.comments.editComment,
      { entryId, commentId: BigInt(comment), text, mentionedUserIds },
      signal,
    );
    output.document({ path, entryId: String(entryId), commentId: String(comment) });
    output.line(`Edited comment ${comment}.`);
  },
});

export const commentRm = defineCommand({
  name: "comment rm",
  summary: "delete a comment permanently",
  details:
    "You can delete your own comments. The file's owner and managers can delete any comment. Deleting the first comment of a thread also deletes its replies, if you may delete all of them.",
  arguments: { path: fileArgument, comment: commentArgument },
  examples: ["holdfast comment rm /Logo.png 12"],
  async run({ path, comment }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    await sendChange(session.comments.deleteComment, { entryId, commentId: BigInt(comment) }, signal);
    output.document({ path, entryId: String(entryId), commentId: String(comment) });
    output.line(`Deleted comment ${comment}.`);
  },
});

function resolvingCommand(verb: string, summary: string, isResolved: boolean): Command {
  return defineCommand({
    name: `comment ${verb}`,
    summary,
    arguments: { path: fileArgument, thread: threadArgument },
    examples: [`holdfast comment ${verb} /Logo.png 12`],
    async run({ path, thread }, { output, signal }) {
      const session = await openSession();
      const { entryId } = await entryAt(session, path);
      await sendChange(session.comments.resolveThread, { entryId, threadId: BigInt(thread), isResolved }, signal);
      output.document({ path, entryId: String(entryId), threadId: String(thread), isResolved });
      output.line(`Thread ${thread} is ${isResolved ? "resolved" : "open"}.`);
    },
  });
}

/** Resolves a thread. It is not an error if the thread is already resolved. */
export const commentResolve = resolvingCommand("resolve", "mark a thread as resolved", true);

/** Reopens a thread. It is not an error if the thread is open. */
export const commentReopen = resolvingCommand("reopen", "reopen a resolved thread", false);

export const commentLs = defineCommand({
  name: "comment ls",
  summary: "list the comments on a file",
  arguments: { path: fileArgument },
  options: { open: { help: "list only the threads that are not resolved" } },
  examples: ["holdfast comment ls /Logo.png", "holdfast comment ls /Logo.png --open --json"],
  async run({ path, open }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const { threads: all } = await withRetries(() => session.comments.listComments({ entryId }), signal);
    const threads = all.filter(({ resolvedAtMs }) => !open || resolvedAtMs === 0n);
    output.document({ path, entryId: String(entryId), threads: threads.map(threadDocument) });
    const none = all.length === 0 ? "There are no comments." : "There are no open threads.";
    output.line(threads.length === 0 ? none : threads.map(describeThread).join("\n\n"));
  },
});

/** Returns the ids of the people whom a text mentions as "@name@example.org". Errors: `invalidArgument`. */
async function mentionedIn(session: Session, entryId: bigint, text: string): Promise<bigint[]> {
  const addresses = text.toLowerCase().match(/(?<=(?<![^\s([])@)[^\s@]+@[^\s@]*[\p{L}\p{N}]/gu) ?? [];
  const ids = [];
  for (const address of new Set(addresses)) {
    const { people } = await withRetries(() => session.comments.listMentionablePeople({ entryId, text: address }));
    const person = people.find(({ email }) => email === address);
    if (person === undefined)
      throw new HoldfastError(
        "invalidArgument",
        `You cannot mention ${address}, because that is not another person who can see the comments on this file. Nothing was changed. Share the file with them as a commenter first.`,
      );
    ids.push(person.id);
  }
  return ids;
}

function describeThread(thread: CommentThread): string {
  const facts = [
    thread.resolver === undefined ? "open" : `resolved by ${authorLabel(thread.resolver)}`,
    ...pinLabels(thread.pin),
    !thread.isOnCurrentVersion && `on the version of ${formatTime(thread.versionAtMs)}`,
    thread.isVisibleToVisitors && "visible to the link's visitors",
  ];
  const lines = [
    `Thread ${thread.threadId}: ${facts.filter(Boolean).join(", ")}`,
    ...thread.comments.flatMap(commentLines),
  ];
  // Other people wrote these names and texts, so they must not be able to send commands to the terminal.
  return lines.map((line) => line.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, " ")).join("\n");
}

/** The text is marked with "|", so that a line of it cannot pass for another person's comment. */
function commentLines({ commentId, author, createdAtMs, editedAtMs, text }: Comment): readonly string[] {
  const heading = `  ${commentId}  ${authorLabel(author)}, ${formatTime(createdAtMs)}${editedAtMs === 0n ? "" : " (edited)"}`;
  return [heading, ...text.split("\n").map((line) => `    | ${line}`)];
}

function pinLabels(pin: CommentPin | undefined): readonly (string | false)[] {
  const { x, y, page, timeMs } = pin ?? {};
  return [
    page !== undefined && `page ${page}`,
    timeMs !== undefined && `at ${formatDuration(timeMs / 1000)}`,
    x !== undefined && `point ${x.toFixed(2)},${y?.toFixed(2)}`,
  ];
}

function authorLabel(author: CommentAuthor | undefined): string {
  if (author?.kind === CommentAuthorKind.VISITOR) return `${author.name} (visitor)`;
  if (author?.kind !== CommentAuthorKind.ACCOUNT) return "a deleted account";
  const label = author.name === "" ? author.email : `${author.name} <${author.email}>`;
  return author.isGuest ? `${label} (guest)` : label;
}
