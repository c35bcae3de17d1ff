/** The decisions that add, edit, delete and resolve comments. */
import { commentLimits, deletesThread, ok, phrase, utf8Length, type Result } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, invalid, notFound, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { nextId } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { mayReadHistory } from "../../tree/access/access.ts";
import { commentsOfFile, orphanedCommentsSet, threadTable } from "../../tree/entries/comments.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { readVersion } from "../../tree/versions/versions.ts";
import {
  commentsOf,
  isOwnWriter,
  isVisitor,
  mayDelete,
  mayResolve,
  visibleComment,
  visibleThread,
  type Commenter,
} from "./access.ts";
import { checkRate, checkRoom, commentBytes } from "./limits.ts";
import { mayMention, participantsOf, responsibleFor } from "./people.ts";
import { searchFilterOf } from "./words.ts";

interface Context {
  readonly commenter: Commenter;
  readonly atMs: number;
}

type Content = Pick<EventOf<"commentAdded">, "text" | "searchFilter" | "mentionedUserIds">;
type Placement = Pick<
  EventOf<"commentAdded">,
  "threadId" | "linkId" | "pin" | "versionId" | "versionAtMs" | "participantIds"
>;

/** Starts a thread, or replies to one. Errors: `invalidArgument`, `notFound`, `quotaExceeded`, `tooBusy`. */
export function decideAddComment(
  tables: TableReader,
  command: CommandOf<"addComment">,
  { commenter, atMs }: Context,
): DecideResult {
  const { found, writer, chargedUserId } = commenter;
  const content = contentOf(tables, command, commenter, []);
  if (!content.ok) return content;
  const commentId = nextId(tables, "comment");
  const placement =
    command.threadId === 0 ? newThread(tables, command, commenter, commentId) : reply(tables, command, commenter);
  if (!placement.ok) return placement;
  const { text, mentionedUserIds } = content.value;
  const problem =
    checkNamed(commenter) ??
    checkRoom(tables, commenter, { commentCount: 1, bytes: commentBytes({ text, writer }) }) ??
    checkRate(tables, commenter, atMs);
  if (problem !== undefined) return problem;
  const participantIds = placement.value.participantIds.filter((id) => !mentionedUserIds.includes(id));
  const notifiedIds = new Set([...mentionedUserIds, ...participantIds]);
  const responsibleIds = responsibleFor(tables, commenter).filter((id) => !notifiedIds.has(id));
  const comment = { entryId: found.entryId, commentId, writer, chargedUserId, ...content.value, ...placement.value };
  return ok({ events: [{ kind: "commentAdded", ...comment, participantIds, responsibleIds }], outcome: { commentId } });
}

function newThread(
  tables: TableReader,
  command: CommandOf<"addComment">,
  { found, principal }: Commenter,
  threadId: number,
): Result<Placement, Refusal> {
  const { pin } = command;
  const currentId = found.entry.versionId;
  const versionId = command.versionId || currentId;
  const version = readVersion(tables, versionId);
  // Somebody who cannot open older versions may still be looking at the version that has just been replaced.
  const isRecent = versionId === currentId || version?.newerVersionId === currentId;
  if (version?.entryId !== found.entryId || !(isRecent || mayReadHistory(principal, found))) return notFound("version");
  const linkId = principal.kind === "link" ? principal.linkId : 0;
  return (
    checkPin(pin) ?? ok({ threadId, linkId, pin, versionId, versionAtMs: version.createdAtMs, participantIds: [] })
  );
}

function checkPin({ x, y, page, timeMs }: CommandOf<"addComment">["pin"] = {}): Refused | undefined {
  const isFraction = (value = 0) => value >= 0 && value <= 1;
  if ((x === undefined) !== (y === undefined) || !isFraction(x) || !isFraction(y))
    return invalid("The point of a pin needs both x and y, as fractions from 0 to 1");
  if (page === 0) return invalid("The first page of a document has the number 1");
  if (page !== undefined && timeMs !== undefined) return invalid("A pin cannot have both a page and a time");
  return undefined;
}

function reply(
  tables: TableReader,
  { threadId, pin }: CommandOf<"addComment">,
  commenter: Commenter,
): Result<Placement, Refusal> {
  const thread = visibleThread(tables, commenter, threadId);
  if (thread === undefined) return notFound("comment");
  if (pin !== undefined) return invalid("A reply cannot have a pin");
  const limit = commentLimits.threadCommentsMax;
  if (thread.commentIds.length >= limit)
    return refuse("quotaExceeded", phrase("A thread can have at most {limit} comments. Start a new one.", { limit }));
  const participantIds = participantsOf(tables, commenter, commentsOf(tables, commenter.found.entryId, thread));
  return ok({ threadId, linkId: thread.linkId, versionId: 0, versionAtMs: 0, participantIds });
}

/**
 * Checks the text and the mentions of a comment. Control characters and direction overrides are removed, because they
 * could disguise the text. People in `formerlyMentionedIds` may stay mentioned even if they have lost access.
 */
function contentOf(
  tables: TableReader,
  command: Omit<Content, "searchFilter">,
  commenter: Commenter,
  formerlyMentionedIds: readonly number[],
): Result<Content, Refusal> {
  const { textLengthMax, mentionsMax } = commentLimits;
  // A code point takes at most two UTF-16 units, so a longer text is refused without being examined.
  if (command.text.length > 2 * textLengthMax || Array.from(command.text).length > textLengthMax)
    return invalid(phrase("A comment can have at most {limit} characters.", { limit: textLengthMax }));
  const text = command.text
    .replaceAll(/\r\n?/g, "\n")
    .replaceAll(/[^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069]/gu, "")
    .trim();
  if (text === "") return invalid(phrase("A comment cannot be empty."));
  const mentionedUserIds = [...new Set(command.mentionedUserIds)];
  if (mentionedUserIds.length > mentionsMax)
    return invalid(phrase("A comment can mention at most {limit} people.", { limit: mentionsMax }));
  const newIds = mentionedUserIds.filter((id) => !formerlyMentionedIds.includes(id));
  if (!mayMention(tables, commenter, newIds))
    return invalid(phrase("You can mention only people who can see the comments on this file."));
  return ok({ text, searchFilter: searchFilterOf(text), mentionedUserIds });
}

function checkNamed({ principal, writer }: Commenter): Refused | undefined {
  const isNamed = principal.kind === "account" || (isVisitor(writer) && writer.visitorName !== "");
  return isNamed ? undefined : invalid(phrase("Enter your name before you comment."));
}

/** Replaces the text of one of the caller's comments. It fails with `denied` for another person's comment. */
export function decideEditComment(
  tables: TableReader,
  command: CommandOf<"editComment">,
  { commenter, atMs }: Context,
): DecideResult {
  const { entryId, commentId } = command;
  const visible = visibleComment(tables, commenter, commentId);
  if (!visible.ok) return visible;
  const { comment, thread } = visible.value;
  if (!isOwnWriter(commenter, comment.writer)) return refuse("denied", phrase("You can edit only your own comments."));
  const content = contentOf(tables, command, commenter, comment.mentionedUserIds);
  if (!content.ok) return content;
  const { text, mentionedUserIds } = content.value;
  if (text === comment.text && mentionedUserIds.join() === comment.mentionedUserIds.join()) return unchanged;
  const more = { commentCount: 0, bytes: utf8Length(text) - utf8Length(comment.text) };
  const newlyMentionedIds = mentionedUserIds.filter((id) => !comment.mentionedUserIds.includes(id));
  const { threadId, linkId } = thread;
  return (
    checkRoom(tables, { ...commenter, chargedUserId: comment.chargedUserId }, more) ??
    checkRate(tables, commenter, atMs) ??
    decided({ kind: "commentEdited", entryId, threadId, commentId, linkId, ...content.value, newlyMentionedIds })
  );
}

/**
 * Deletes a comment. Deleting the first comment deletes the whole thread, unless that would delete replies that the
 * caller may not delete. Errors: `notFound`, `denied`.
 */
export function decideDeleteComment(
  tables: TableReader,
  { entryId, commentId }: CommandOf<"deleteComment">,
  { commenter }: Context,
): DecideResult {
  const visible = visibleComment(tables, commenter, commentId);
  if (!visible.ok) return visible;
  const { comment, thread } = visible.value;
  if (!mayDelete(commenter, comment))
    return refuse("denied", phrase("Only the owner and managers of a file can delete other people's comments."));
  const { threadId, linkId } = thread;
  const mayDeleteEach = commentsOf(tables, entryId, thread).map((one) => mayDelete(commenter, one));
  const commentIds = deletesThread(commentId, threadId, mayDeleteEach) ? thread.commentIds : [commentId];
  return decided({ kind: "commentsDeleted", entryId, threadId, linkId, commentIds });
}

/** Resolves or reopens a thread. Errors: `notFound`, `denied`, `tooBusy`. */
export function decideResolveThread(
  tables: TableReader,
  { entryId, threadId, isResolved }: CommandOf<"resolveThread">,
  { commenter, atMs }: Context,
): DecideResult {
  const thread = visibleThread(tables, commenter, threadId);
  if (thread === undefined) return notFound("comment");
  const comments = commentsOf(tables, entryId, thread);
  if (!mayResolve(commenter, comments))
    return refuse("denied", phrase("Visitors can resolve and reopen only the threads that they started."));
  if (isResolved === (thread.resolvedAtMs !== 0)) return unchanged;
  const participantIds = isResolved ? participantsOf(tables, commenter, comments) : [];
  const change = { entryId, threadId, isResolved, linkId: thread.linkId, writer: commenter.writer, participantIds };
  return checkNamed(commenter) ?? checkRate(tables, commenter, atMs) ?? decided({ kind: "threadResolved", ...change });
}

/** Returns the events that delete the next threads of permanently deleted files, with at most `commentsMax` comments. */
export function orphanedThreadDeletions(tables: TableReader, commentsMax: number): readonly DomainEvent[] {
  const events: DomainEvent[] = [];
  let leftCount = commentsMax;
  for (const entryId of firstIds(tables, orphanedCommentsSet, commentsMax))
    for (const threadId of commentsOfFile(tables, entryId).threadIds) {
      const commentIds = tables.get(threadTable, [entryId, threadId])?.commentIds.slice(0, leftCount) ?? [];
      events.push({ kind: "commentsDeleted", entryId, threadId, linkId: 0, commentIds });
      leftCount -= commentIds.length;
      if (leftCount === 0) return events;
    }
  return events;
}
