/**
 * Counts how much of what a notification reports has not been deleted since. A notification stores only the thread of
 * its latest comment, so a count can be too high, but it is never too low.
 */
import { must } from "@holdfast/base";
import type { Notification } from "@holdfast/proto/master/v1/activity";
import type { PlainOf } from "@holdfast/proto/plain";
import { visitorActorId } from "../../activity/log/actors.ts";
import type { AddressedNotice } from "../../kernel/notifications.ts";
import type { TableReader } from "../../store/tables.ts";
import { commentsOfFile, commentTable, threadTable } from "../../tree/entries/comments.ts";
import { isVisitor } from "./access.ts";

/** This limit bounds the work of listing an inbox. If it is reached, the notification is shown unchanged. */
const examinedCommentsMax = 20;
const quoteLengthMax = 500;

/** Returns how many of a notification's comments may still exist. */
export function remainingComments(tables: TableReader, notice: AddressedNotice): number {
  const { entryId, actorId, sender, count } = notice;
  let [examinedCount, foundCount] = [0, 0];
  for (const threadId of possibleThreadIds(tables, notice))
    for (const commentId of tables.get(threadTable, [entryId, threadId])?.commentIds.toReversed() ?? []) {
      const { writer } = must(tables.get(commentTable, [entryId, commentId]), "a thread's comments exist");
      const isByVisitor = actorId === visitorActorId && writer.visitorName === sender;
      if (isVisitor(writer) ? isByVisitor : writer.principalId === actorId) foundCount++;
      if (foundCount === count || ++examinedCount === examinedCommentsMax) return count;
    }
  return foundCount;
}

/** Returns the beginning of the comment that caused a notification, or undefined if it has been deleted. */
export function quoteComment(
  tables: TableReader,
  { entryId, threadId, atMs, actor }: PlainOf<Notification>,
): string | undefined {
  const commentIds = tables.get(threadTable, [entryId, threadId])?.commentIds ?? [];
  const text = commentIds
    .slice(-examinedCommentsMax)
    .flatMap((commentId) => tables.get(commentTable, [entryId, commentId]) ?? [])
    .filter(({ writer }) => (isVisitor(writer) ? actor === undefined : writer.principalId === actor?.id))
    .findLast(({ createdAtMs, editedAtMs }) => createdAtMs === atMs || editedAtMs === atMs)?.text;
  return text !== undefined && text.length > quoteLengthMax ? `${text.slice(0, quoteLengthMax).toWellFormed()}…` : text;
}

/** Returns how many of a notification's threads may still exist. */
export function remainingThreads(tables: TableReader, notice: AddressedNotice): number {
  return possibleThreadIds(tables, notice).length === 0 ? 0 : notice.count;
}

/** Returns the existing threads that a notification can be about, newest first. */
function possibleThreadIds(tables: TableReader, { entryId, threadId, count }: AddressedNotice): readonly number[] {
  if (count > 1) return commentsOfFile(tables, entryId).threadIds.toReversed();
  return tables.get(threadTable, [entryId, threadId]) === undefined ? [] : [threadId];
}
